package sim

import (
	"slices"

	"raftsim/raft/raftdef"
)

// Hold queues messages from one node to another, including those in flight, until [World.Undo] delivers them together
// and in order. Loss still applies, and the reverse direction is unaffected. [World.Heal] and [World.Mend] do not
// release a hold.
func (w *World) Hold(from, to raftdef.NodeID) CutID {
	return w.impede(cut{from: from, to: to, hold: true})
}

// HoldSome is like [World.Hold] but affects only messages in a space-separated list of names.
func (w *World) HoldSome(from, to raftdef.NodeID, names string) CutID {
	return w.impede(cut{from: from, to: to, hold: true, names: names})
}

// HoldIf is like [World.Hold] but affects only the messages for which match returns true. match may be called several
// times for one message, and must give the same answer.
func (w *World) HoldIf(from, to raftdef.NodeID, match func(Message) bool) CutID {
	return w.impede(cut{from: from, to: to, hold: true, match: match})
}

// Holding reports whether a hold keeps back all messages from one node to the other.
func (w *World) Holding(from, to raftdef.NodeID) bool {
	l := w.net.existingLink(from, to)
	return l != nil && slices.ContainsFunc(l.cuts, func(c *cut) bool { return c.hold && !c.selective() })
}

// Held returns the total number of messages held from one node to another.
func (w *World) Held(from, to raftdef.NodeID) uint64 {
	if l := w.net.existingLink(from, to); l != nil {
		return l.totalHeld
	}
	return 0
}

// LoseHeld drops those messages held from one node to another for which match returns true. Call it within an event.
func (w *World) LoseHeld(from, to raftdef.NodeID, match func(Message) bool) {
	l := w.net.existingLink(from, to)
	if l == nil {
		return
	}
	l.held = slices.DeleteFunc(l.held, func(e queued) bool {
		lost := match(w.net.packets[e.ref()].message)
		if lost {
			w.counters.Lost++
			w.recordOnce("loss", &Event{Kind: EventDrop, From: from, Node: to, Drop: DropLost})
			w.net.drop(w.net.packets[e.ref()], DropLost)
		}
		return lost
	})
}

// SendAs sends a message in a node's name, as a firewall does when it resets a connection. Call it within an event.
func (w *World) SendAs(from, to raftdef.NodeID, m Message) {
	if n := w.node(from); n != nil {
		n.Send(to, m)
	}
}

// hold queues an arriving message if a hold applies to it, and reports whether it did.
func (net *network) hold(l *link, e queued, m Message) bool {
	if !net.matches(l, m, true) {
		return false
	}
	l.totalHeld++
	net.world.counters.Held++
	l.held = append(l.held, e)
	return true
}

// release schedules a link's queued messages for now, except those to which a hold still applies.
func (net *network) release(l *link) {
	l.held = slices.DeleteFunc(l.held, func(e queued) bool {
		released := !net.matches(l, net.packets[e.ref()].message, true)
		if released {
			net.world.queue.pushReleased(net.world.now, e.what)
		}
		return released
	})
}
