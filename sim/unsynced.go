package sim

import (
	"slices"

	"raftsim/raft"
)

// Unsynced reports whether a crash of the node could lose a write or a directory change.
func (w *World) Unsynced(id raft.NodeID) bool {
	n := w.node(id)
	if n == nil {
		return false
	}
	return len(n.disk.ops) > 0 || slices.ContainsFunc(n.disk.names, func(entry name) bool { return entry.file.unsaved() })
}
