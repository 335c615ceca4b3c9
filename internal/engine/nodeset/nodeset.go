// Package nodeset builds lists of nodes.
package nodeset

import (
	"slices"

	"raftsim/raft"
)

// Without returns a copy of a list that lacks some nodes.
func Without(ids []raft.NodeID, except ...raft.NodeID) []raft.NodeID {
	return slices.DeleteFunc(slices.Clone(ids), func(id raft.NodeID) bool { return slices.Contains(except, id) })
}

// With returns a copy of a list with further nodes.
func With(ids []raft.NodeID, more ...raft.NodeID) []raft.NodeID { return slices.Concat(ids, more) }

// Just returns the list of one node.
func Just(id raft.NodeID) []raft.NodeID { return []raft.NodeID{id} }
