package rebuild

import (
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// Worthwhile reports whether a failure justifies a build that the user has not asked for. A correct Raft can miss a
// scenario's deadline or count, and then no line is at fault.
func Worthwhile(r *scenarios.Result) bool {
	switch r.Property {
	case script.LeaderPresent, script.CountsHold, script.TimingHolds:
		return false
	}
	return Automatic()
}
