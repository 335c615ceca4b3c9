package sim

import (
	"slices"
	"time"

	"raftsim/raft/raftdef"
)

// Unsynced reports whether a crash of the node could lose a write or a directory change.
func (w *World) Unsynced(id raftdef.NodeID) bool {
	n := w.node(id)
	if n == nil {
		return false
	}
	if n.disk.drive != nil {
		return n.disk.drive.Unsynced()
	}
	return len(n.disk.ops) > 0 || slices.ContainsFunc(n.disk.names, func(entry name) bool { return entry.file.unsaved() })
}

// SyncedAt returns the latest start time of the node's completed file syncs. No later write can be durable.
func (w *World) SyncedAt(id raftdef.NodeID) time.Duration {
	if n := w.node(id); n != nil {
		return n.disk.syncedAt
	}
	return 0
}
