package sim

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// NextTimers returns the first timer of each node that is up and has set one, as an event without an ID.
func NextTimers(w *World) (timers []Event) {
	for _, n := range w.nodes {
		if !n.up() {
			continue
		}
		next := Event{Kind: EventTimer, Node: n.id, At: never}
		for id := range n.timers {
			if a := &n.timers[id]; a.armed != never && (next.At == never || a.armed < next.At) {
				next.At, next.Timer = a.armed, TimerID(id)
			}
		}
		if p, ok := n.process.(interface{ TimerName() string }); ok {
			next.timerName = p.TimerName()
		}
		if next.At != never {
			timers = append(timers, next)
		}
	}
	return timers
}

// InFlight returns the messages, requests and answers that have been sent and not yet delivered or dropped, as events
// without IDs. due is in the order of arrival. waiting has those that a hold or a paused node keeps back, which have
// the current time. The events are valid until the simulation continues.
func InFlight(w *World) (due, waiting []Event) {
	q := w.queue
	q.cells, q.far = slices.Clone(q.cells), slices.Clone(q.far)
	queuedCopies := make([]uint8, len(w.net.packets))
	for e, ok := q.pop(math.MaxInt64); ok; e, ok = q.pop(math.MaxInt64) {
		if e.kind() <= queuedArrived {
			queuedCopies[e.ref()]++
			due = w.net.packets[e.ref()].appendArrival(due, e.at)
		}
	}
	for _, p := range w.net.packets {
		if p.copies > queuedCopies[p.ref] {
			waiting = p.appendArrival(waiting, w.now)
		}
	}
	slices.SortStableFunc(waiting, func(a, b Event) int { return cmp.Compare(a.Cause, b.Cause) })
	return due, waiting
}

// appendArrival appends the event that would deliver the packet. No [Event] describes a packet of an outside host.
func (p *packet) appendArrival(events []Event, at time.Duration) []Event {
	e := Event{Cause: p.cause, At: at, From: p.from, Node: p.to, Client: p.client, Message: p.message}
	switch p.kind {
	case queuedMessage:
		e.Kind = EventMessage
	case queuedRequest:
		e.Kind, e.Request = EventRequest, &p.body.request
	case queuedAnswer:
		e.Kind, e.Response = EventAnswer, &p.body.response
	default:
		return events
	}
	return append(events, e)
}
