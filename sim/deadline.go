package sim

import (
	"time"

	"raftsim/raft/raftdef"
)

// sleeper is a process that serves many timeouts with one timer, as a kernel does.
type sleeper interface {
	// NextDeadline is like [World.NextDeadline], with times on the node's clock.
	NextDeadline(notBefore time.Duration) (time.Duration, bool)
}

// NextDeadline returns the first time, from notBefore on, for which a node has set a timer. For a native program, it is
// the first time at which the wait of a thread times out. It returns false if there is none, or if the node is down.
func (w *World) NextDeadline(id raftdef.NodeID, notBefore time.Duration) (time.Duration, bool) {
	if !w.Up(id) {
		return 0, false
	}
	n, notBefore := w.node(id), max(notBefore, w.now)
	if p, ok := n.process.(sleeper); ok {
		at, found := p.NextDeadline(n.clock.read(notBefore))
		return max(n.clock.when(at), notBefore), found
	}
	next := never
	for i := range n.timers {
		if at := n.timers[i].armed; at >= notBefore && (next == never || at < next) {
			next = at
		}
	}
	return next, next != never
}
