package narrative

import (
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// blameJoiner replaces a diagnosis if the run has traced the failure to a node's own cluster. The node at which the
// failure has shown may be correct, so none of its steps is accused.
func blameJoiner(f *finder, v *Violation, d Diagnosis) Diagnosis {
	if v.Fields.Joiner == raftdef.None {
		return d
	}
	own := f.diagnose(v, []proposer{{ownClusterName, nil, ownCluster}})
	if own.Text == "" {
		return d
	}
	own.Headline = d.Headline
	return own
}

const ownClusterName = "own-cluster"

// ownCluster states that a node has led alone before it joined, so no leader had replicated an entry to it by then.
func ownCluster(f *finder, v *Violation) Diagnosis {
	joiner := v.Fields.Joiner
	f.claim(fromVerdict{})
	if i := f.Place(v.Fields.JoinerEvent); i >= 0 {
		f.add(i, itself)
		f.note(i, joiner.String()+" leads a cluster of its own: "+v.Fields.JoinerSign)
		f.claim(none{kinds: appendReplies, from: joiner, says: saysYes, reaching: 1, until: max(i, 1)})
	}
	return Diagnosis{Text: v.Fields.OwnCluster(), Rule: failure.RuleOneBootstrap, Node: joiner}
}
