package provoke

import (
	"slices"

	"raftsim/raft"
)

// without returns a copy of a list that lacks some nodes.
func without(ids []raft.NodeID, except ...raft.NodeID) []raft.NodeID {
	return slices.DeleteFunc(slices.Clone(ids), func(id raft.NodeID) bool { return slices.Contains(except, id) })
}

// with returns a copy of a list with further nodes.
func with(ids []raft.NodeID, more ...raft.NodeID) []raft.NodeID { return slices.Concat(ids, more) }

// just returns the list of one node.
func just(id raft.NodeID) []raft.NodeID { return []raft.NodeID{id} }
