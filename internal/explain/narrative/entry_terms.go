package narrative

import (
	"fmt"

	"raftsim/internal/explain/recording"
	"raftsim/internal/wire"
)

const ruleOwnTerm = "in Raft, a leader gives each new entry its current term, and commits only such entries by " +
	"counting their copies (paper §5.4.2)"

// backdatedEntry diagnoses a leader whose appends show an uncommitted entry with a lower term than an earlier one.
func backdatedEntry(f *finder, v *Violation) Diagnosis {
	leader := f.Nodes[v.leader-1].At(v.at)
	var earlier recording.Append
	for _, t := range f.trafficUpTo(v.at) {
		switch a := t.Append; {
		case t.Delivered || t.From != v.leader || t.Kind != wire.Append || t.Term != leader.Term:
		case a.PrevTerm > earlier.PrevTerm:
			earlier = a
		case a.PrevTerm < earlier.PrevTerm && a.Prev > max(earlier.Prev, leader.Commit) && a.End > a.Prev:
			f.leadership(v.leader, v.at)
			f.add(t.Event, itself)
			f.claim(hasRole{leader, v.at})
			why := fmt.Sprintf("the appends of %v give entry %d the term %d, although entry %d has the term %d",
				v.leader, a.Prev, a.PrevTerm, earlier.Prev, earlier.PrevTerm)
			return Diagnosis{Class: SlowLeader, Text: why, Rule: ruleOwnTerm, Node: v.leader}
		}
	}
	return Diagnosis{}
}
