package observe

import (
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// lastAppend is a node's most recent append, until the node reports it as durable.
type lastAppend struct {
	index raftdef.Index
	at    time.Duration
}

// verifyDurable compares the durable index that the built-in Raft reports with the simulated disk. The invariants trust
// that index, so without this check a wrong one would show only if the node crashed before its next sync.
func (w *Watch) verifyDurable(n *Node) {
	kind := failure.DurableWithoutSync
	last := &n.lastAppend
	switch {
	case n.fresh:
		*last = lastAppend{}
	case n.shown.Changed != 0:
		*last = lastAppend{n.shown.Changed, w.world.Now()}
	}
	if last.index <= n.Seen.Base || last.index > n.Seen.DurableIndex {
		return
	}
	if w.world.SyncedAt(n.ID) < last.at && (w.Invariants == nil || slices.Contains(w.Invariants, kind.Check)) {
		w.Fail(kind, failure.Fields{Node: n.ID, Index: last.index})
	}
	*last = lastAppend{}
}
