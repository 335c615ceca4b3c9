package operator

import "raftsim/raft/raftdef"

// Mover is one boot of a server whose nodes can change their addresses. Each node alternates between two.
type Mover interface {
	// AnnounceMove runs, once, the member command that gives the cluster a member's next address. done is not called if
	// the server goes down first.
	AnnounceMove(id raftdef.NodeID, done func(error))
	// Relocate gives a node its next address, from its next boot on.
	Relocate(id raftdef.NodeID)
}
