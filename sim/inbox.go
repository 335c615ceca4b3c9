package sim

import (
	"time"

	"raftsim/raft/nodeenv"
)

// This file lets a process model a loop that drains a queue of inputs before it acts on them.

// DelayInputs registers a function that is asked, for each message that finds the node idle, for how long its loop is
// busy with other work. The node is blocked for that time. A crash removes the function.
func (n *node) DelayInputs(busyFor func(Message) time.Duration) { n.busyFor = busyFor }

// becomeBusy blocks the node if a message that comes from the network has to wait.
func (n *node) becomeBusy(e queued, m Message) {
	if d := n.busyFor(m); d > 0 {
		n.world.now = e.at
		n.Block(true)
		n.busyEnd = n.world.queue.push(e.at+d, queuedIdle.of(uint16(n.id), 0))
	}
}

// becomeIdle ends that wait, unless the process has crashed or called Block since.
func (n *node) becomeIdle(e queued) {
	if n.busyEnd == e.seq {
		n.world.now = e.at
		n.Block(false)
	}
}

// NextInput reports whether the next event, at this instant, gives the node a message that has waited, a request or its
// heartbeat timer. m is nil unless it is a message.
func (n *node) NextInput() (m Message, timer, ok bool) {
	w := n.world
	e, ok := w.queue.peek()
	if !ok || e.at != w.now || e.id() != uint16(n.id) || n.suspendedBy != 0 {
		return nil, false, false
	}
	switch e.kind() {
	case queuedArrived:
		return w.net.packets[e.ref()].message, false, true
	case queuedRequest:
		return nil, false, !w.net.cutOff(w.net.packets[e.ref()])
	case queuedTimer:
		a := &n.timers[nodeenv.TimerHeartbeat]
		return nil, true, e.seq == a.seq && a.armed != never && a.armed <= e.at
	}
	return nil, false, false
}
