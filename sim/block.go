package sim

// Block lets a process model a thread that waits in fsync. While it is blocked, its messages, requests and timers wait
// as they do during a pause, but completed syncs are still delivered. A crash ends the block.
func (n *node) Block(blocked bool) {
	if n.blocked && !blocked {
		n.world.requeueHeld(n)
	}
	n.blocked = blocked
}

// suspended reports whether the node's inputs have to wait.
func (n *node) suspended() bool { return n.paused || n.blocked }

// requeueHeld schedules the events that waited for a node, in their original order.
func (w *World) requeueHeld(n *node) {
	for _, e := range n.held {
		seq := w.queue.pushAgain(w.now, e.what)
		if e.kind() == queuedTimer {
			a := &n.timers[e.ref()]
			a.queued, a.seq = w.now, seq
		}
	}
	n.held = n.held[:0]
}
