package operator

import "raftsim/raft/raftdef"

// Forming is a node of a cluster that may form by joining.
type Forming interface {
	// Formation returns the state that all nodes of the run share.
	Formation() Formation
}

// Formation shows how far the nodes of a run have become one cluster.
type Formation interface {
	// Formed reports whether the initial nodes that were running have become one cluster. It stays true, and is true from
	// the start for nodes that know their members.
	Formed() bool
	// Separation says who leads whom if an initial node has started but has never become a voter, or is "".
	Separation() string
	// OwnCluster returns the evidence that a node which was meant to join has led a cluster of its own, or nil.
	OwnCluster(raftdef.NodeID) *OwnCluster
	// RestartAdvice returns advice for a node that has just refused to start again, or "".
	RestartAdvice(raftdef.NodeID) string
}

// OwnCluster is the leadership of a node before it has exchanged any of Raft's messages.
type OwnCluster struct {
	// Event is the first sign of it, and Sign is a clause such as "it logged that it leads".
	Event uint64
	Sign  string
	// Keys holds the keys for which the node has answered clients on its own.
	Keys map[string]bool
	// Joined is set once another leader has reached the node.
	Joined bool
}
