package observe

import (
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Mirror receives what an observer of the network would see of a run. The tests of the wire checks use it to present
// the messages of a known Raft as if they had been decoded. Its methods must not retain a message.
type Mirror interface {
	Sent(from, to raftdef.NodeID, m sim.Message)
	Received(to, from raftdef.NodeID, m sim.Message)
	// Stopped is called when a node crashes or halts, and Erased when its disk is wiped or rolled back.
	Stopped(id raftdef.NodeID)
	Erased(id raftdef.NodeID)
	// MembersChanging is called before each request for a membership change.
	MembersChanging()
}
