// Package nodeset builds lists of nodes.
package nodeset

import (
	"slices"

	"raftsim/raft/raftdef"
)

// Without returns a copy of a list that lacks some nodes.
func Without(ids []raftdef.NodeID, except ...raftdef.NodeID) []raftdef.NodeID {
	return slices.DeleteFunc(slices.Clone(ids), func(id raftdef.NodeID) bool { return slices.Contains(except, id) })
}

// With returns a copy of a list with further nodes.
func With(ids []raftdef.NodeID, more ...raftdef.NodeID) []raftdef.NodeID {
	return slices.Concat(ids, more)
}

// Just returns the list of one node.
func Just(id raftdef.NodeID) []raftdef.NodeID { return []raftdef.NodeID{id} }
