package capability

import (
	"slices"

	"raftsim/internal/model/rule"
)

// Part is a part of Raft that an unfinished implementation may lack.
type Part string

// The parts, in the order in which courses assign them.
const (
	PartReplication Part = "replication"
	PartPersistence Part = "persistence"
	PartSnapshots   Part = "snapshots"
)

// Unfinished returns the gap if the test of a rule needs a part that the subject has not implemented.
func (s Set) Unfinished(r *rule.Rule) Gap {
	needed := map[Part]bool{
		PartReplication: r.Needs&(rule.Writes|rule.Reads) != 0,
		PartPersistence: r.Needs&rule.Crashes != 0,
		PartSnapshots:   r.Name == rule.Snapshots || r.Name == rule.SnapshotRecovery,
	}
	if i := slices.IndexFunc(s.Unimplemented, func(p Part) bool { return needed[p] }); i >= 0 {
		if slices.Contains(s.Uncallable, s.Unimplemented[i]) {
			return Gap{Reason: "raftsim cannot call the subject's " + string(s.Unimplemented[i])}
		}
		return Gap{Reason: "the subject has no " + string(s.Unimplemented[i]) + " yet"}
	}
	return Gap{}
}
