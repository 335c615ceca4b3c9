package sim

import (
	"time"

	"raftsim/raft/raftdef"
)

// Enter runs f as an event of a node that mirrors an external process. It runs even if the node is paused, because the
// external action has already happened. A simulation that uses Enter is not deterministic. It returns false if the node
// is down or the simulation has stopped, and panics if called during an event.
func (w *World) Enter(id raftdef.NodeID, f func()) bool {
	n := w.node(id)
	if w.stopped || n == nil || !n.up() {
		return false
	}
	w.enter()
	defer w.leave()
	w.begin(w.now, word(EventOutside, uint16(id), 0, 0), 0)
	if w.hooks.Trace != nil {
		e := w.trace(EventOutside, 0)
		e.Node = id
		w.show()
	}
	w.running = id
	f()
	w.after(n)
	return true
}

// Next returns the time of the next queued event, which may have been cancelled, or false if the queue is empty.
func (w *World) Next() (time.Duration, bool) { return w.queue.next() }

// Stopped reports whether the simulation has ended.
func (w *World) Stopped() bool { return w.stopped }
