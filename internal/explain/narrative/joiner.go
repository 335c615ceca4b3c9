package narrative

import (
	"raftsim/internal/failure"
	"raftsim/raft"
)

// blameJoiner replaces a diagnosis if the run has traced the failure to a node's own cluster. The node at which the
// failure has shown may be correct, so none of its steps is accused.
func blameJoiner(f *finder, v *Violation, d Diagnosis) Diagnosis {
	if v.Fields.Joiner == raft.None {
		return d
	}
	d = Diagnosis{
		Name: "own-cluster", Headline: d.Headline, Text: v.Fields.OwnCluster(), Rule: failure.RuleOneBootstrap,
		Node: v.Fields.Joiner,
	}
	if i := f.Place(v.Fields.JoinerEvent); i >= 0 {
		f.add(i, itself)
		f.note(i, d.Node.String()+" leads a cluster of its own: "+v.Fields.JoinerSign)
		d.Evidence = []uint64{v.Fields.JoinerEvent}
	}
	return d
}
