package sim

// Block lets a process model a thread that waits in fsync. While it is blocked, its messages, requests and timers wait
// as they do during a pause, but completed syncs are still delivered. A crash ends the block.
func (n *node) Block(blocked bool) {
	was := n.blocked
	n.blocked, n.busyEnd = blocked, 0
	if was != blocked {
		n.reportSuspension()
	}
	if was && !blocked {
		n.world.requeueHeld(n)
	}
}

// suspended reports whether the node's inputs have to wait.
func (n *node) suspended() bool { return n.paused || n.blocked }

// requeueHeld schedules the events that waited for a node, in their original order. A blocked node gets only its syncs.
// Otherwise a sync could end the block midway, and later events would overtake those that were held again.
func (w *World) requeueHeld(n *node) {
	waiting := n.held[:0]
	for _, e := range n.held {
		if n.blocked && e.kind() != queuedSync {
			waiting = append(waiting, e)
			continue
		}
		seq := w.queue.pushAgain(w.now, e.what)
		if e.kind() == queuedTimer {
			a := &n.timers[e.ref()]
			a.queued, a.seq = w.now, seq
		}
	}
	n.held = waiting
}
