package sim

import (
	"time"

	"raftsim/raft/raftdef"
)

// HeldUp returns the time until which past faults may still delay the given nodes: through messages queued on a slow
// link, syncs queued on a slow disk, stalled threads, delayed timers, or clocks that were set back. The time is in the
// past if no delay remains. Unknown nodes are ignored.
func (w *World) HeldUp(ids []raftdef.NodeID) time.Duration {
	until := w.faults.StalledUntil(ids)
	for _, id := range ids {
		n := w.node(id)
		if n == nil {
			continue
		}
		until = max(until, n.heldUp, n.behind, n.disk.last)
		for _, from := range ids {
			if l := w.net.existingLink(from, id); l != nil {
				until = max(until, l.lastArrival)
			}
		}
	}
	return until
}

// holdUp notes that something of a node is put off by a time of its clock from now on.
func (n *node) holdUp(by time.Duration) {
	n.heldUp = max(n.heldUp, n.world.now+scaled(by, million, uint64(million+n.clock.drift), true))
}

// left is how much of the node's time is left until a time of the world's.
func (n *node) left(until time.Duration) time.Duration {
	return scaled(until-n.world.now, uint64(million+n.clock.drift), million, true)
}

// Wake fires the node's timers that a backward clock jump has delayed, as if they used a monotonic clock. It returns
// false if there are none.
func (w *World) Wake(id raftdef.NodeID) bool {
	n := w.node(id)
	if n == nil || n.behind <= w.now {
		return false
	}
	n.behind = 0
	for t := range n.timers {
		if n.timers[t].armed != never {
			w.order(id, order{kind: EventTimer, timer: TimerID(t)})
		}
	}
	return true
}
