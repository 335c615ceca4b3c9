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

// Held returns the total number of messages held from one node to another.
func (w *World) Held(from, to raftdef.NodeID) uint64 {
	if w.node(from) == nil || w.node(to) == nil || from == to {
		return 0
	}
	return w.between(from, to).held
}

// LoseHeld drops those messages held from one node to another for which match returns true. Call it within an event.
func (w *World) LoseHeld(from, to raftdef.NodeID, match func(Message) bool) {
	l := w.existingLink(from, to)
	if l == nil || l.filter == nil {
		return
	}
	l.filter.kept = slices.DeleteFunc(l.filter.kept, func(e queued) bool {
		lost := match(w.packets.at(e.ref()).message)
		if lost {
			w.counters.Lost++
			w.recordOnce("loss", &Event{Kind: EventDrop, From: from, Node: to, Drop: DropLost})
			w.dropPacket(e.ref(), to, DropLost)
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
func (w *World) hold(l *link, e queued, m Message) bool {
	if l.filter == nil || !w.matches(l.filter, m, true) {
		return false
	}
	l.held++
	w.counters.Held++
	l.filter.kept = append(l.filter.kept, e)
	return true
}

// release schedules a link's queued messages for now, except those to which a hold still applies.
func (w *World) release(f *filter) {
	still := f.kept[:0]
	for _, e := range f.kept {
		if w.matches(f, w.packets.at(e.ref()).message, true) {
			still = append(still, e)
			continue
		}
		w.queue.pushAgain(w.now, e.what)
	}
	f.kept = still
}
