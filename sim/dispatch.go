package sim

import (
	"time"

	"raftsim/internal/fault"
)

// begin makes what is about to happen the event under way.
func (w *World) begin(at time.Duration, what uint64, cause EventID) {
	w.advance(at)
	w.print.event(at, what, cause)
}

// advance starts the next event, but leaves the fingerprint to [World.begin] or [network.drop].
func (w *World) advance(at time.Duration) {
	w.event++
	w.cause = w.event
	w.now = at
}

// mark adds a fault to the fingerprint and the trace, as a part of the current event.
func (w *World) mark(e Event) {
	w.print.event(w.now, word(e.Kind, uint16(e.Node), uint16(e.From), uint32(e.Client)), w.cause)
	if w.hooks.Trace != nil {
		e.ID, e.At, e.Cause = w.event, w.now, w.cause
		w.traced = e
		w.show()
	}
}

// trace prepares an event for the Trace hook. The caller fills in its fields and calls [World.show]. An Event is large,
// so frequent ones share this value.
//
//go:noinline
func (w *World) trace(kind EventKind, cause EventID) *Event {
	w.traced = Event{ID: w.event, Cause: cause, At: w.now, Kind: kind}
	return &w.traced
}

// show passes the prepared event to the Trace hook.
//
//go:noinline
func (w *World) show() {
	w.hooks.Trace(&w.traced)
	w.traced = Event{}
}

// handle dispatches the earliest item of the queue. One that is obsolete or held counts as no event.
func (w *World) handle(e queued) {
	if len(w.net.cuts) > 0 && e.inFlight() && !w.net.arrive(e) {
		return
	}
	switch e.kind() {
	case queuedMessage, queuedArrived:
		w.deliver(e)
	case queuedTimer:
		n := w.nodes[e.id()-1]
		a := &n.timers[e.ref()]
		if w.due(a, e) && n.admit(e, n.epoch) { // a held timer stays armed
			a.disarm()
			w.fire(n, e.at, TimerID(e.ref()), a.cause, false)
		}
	case queuedSync:
		w.synced(e)
	case queuedRequest:
		w.serve(e)
	case queuedAnswer:
		w.answered(e)
	case queuedOutside:
		p := w.net.packets[e.ref()]
		w.script(e.at, script{p.body.deliver, p.cause})
		w.net.consume(p)
	case queuedWake:
		w.wake(e)
	case queuedBoot:
		w.boot(e)
	case queuedScript:
		w.script(e.at, w.scripts.remove(e.ref()))
	case queuedOrder:
		w.obey(e)
	case queuedRetime:
		w.net.retime()
	case queuedIdle:
		w.nodes[e.id()-1].becomeIdle(e)
	}
}

// deliver hands a message that has arrived to a process.
func (w *World) deliver(e queued) {
	n, p := w.nodes[e.id()-1], w.net.packets[e.ref()]
	if n.busyFor != nil && e.inFlight() && n.state == running {
		n.becomeBusy(e, p.message)
	}
	if !n.admit(e, n.epoch) {
		return
	}
	w.begin(e.at, word(EventMessage, e.id(), uint16(p.from), uint32(p.size)), p.cause)
	if w.hooks.Trace != nil {
		w.tracePacket(EventMessage, p, 0)
	}
	w.counters.Delivered++
	n.lastDelivery = p.copies == 1
	if w.hooks.Received != nil {
		w.hooks.Received(n.id, p.from, p.message)
	}
	w.running = n.id
	n.process.Receive(p.from, p.message)
	w.net.consume(p)
	p.release()
	w.after(n)
}

// fire calls a process because of a timer.
func (w *World) fire(n *node, at time.Duration, t TimerID, cause EventID, forced bool) {
	w.counters.Timers++
	detail := uint32(t)
	if forced {
		w.counters.Forced++
		detail |= 1 << 8
	}
	w.begin(at, word(EventTimer, uint16(n.id), 0, detail), cause)
	if w.hooks.Trace != nil {
		e := w.trace(EventTimer, cause)
		e.Node, e.Timer, e.Forced = n.id, t, forced
		if p, ok := n.process.(interface{ TimerName() string }); ok {
			e.timerName = p.TimerName()
		}
		w.show()
	}
	if forced {
		n.reportPace(fault.Pace{Change: fault.TimerForced})
	}
	w.running = n.id
	n.process.Timer(t)
	w.after(n)
}

// script runs a callback.
func (w *World) script(at time.Duration, s script) {
	w.begin(at, word(EventScript, 0, 0, 0), s.cause)
	if w.hooks.Trace != nil {
		w.trace(EventScript, s.cause)
		w.show()
	}
	s.run()
}
