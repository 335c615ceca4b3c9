package verdict

import (
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Scenario returns the scenario that is running. The caller must not modify it.
func (r *Run) Scenario() *script.Scenario { return r.play.Scenario }

// Timeouts returns the timeouts that the scenario currently sets for a node.
func (r *Run) Timeouts(id raftdef.NodeID) sim.Timeouts { return r.play.Timeouts(id) }
