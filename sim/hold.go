package sim

import (
	"slices"

	"raftsim/raft"
)

// Hold queues messages from one node to another, including those in flight, until [World.Undo] delivers them together
// and in order. Loss still applies, and the reverse direction is unaffected. [World.Heal] and [World.Mend] do not
// release a hold.
func (w *World) Hold(from, to raft.NodeID) CutID {
	w.mark(Event{Kind: EventHold, From: from, Node: to})
	return w.sever(cut{from: from, to: to, hold: true})
}

// HoldSome is like [World.Hold] but affects only messages in a space-separated list of names.
func (w *World) HoldSome(from, to raft.NodeID, names string) CutID {
	w.mark(Event{Kind: EventHold, From: from, Node: to})
	w.mixText(names)
	return w.sever(cut{from: from, to: to, hold: true, names: names})
}

// HoldIf is like [World.Hold] but affects only the messages for which match returns true. match may be called several
// times for one message, and must give the same answer.
func (w *World) HoldIf(from, to raft.NodeID, match func(Message) bool) CutID {
	w.mark(Event{Kind: EventHold, From: from, Node: to})
	return w.sever(cut{from: from, to: to, hold: true, match: match})
}

// Held returns the total number of messages held from one node to another.
func (w *World) Held(from, to raft.NodeID) uint64 {
	if w.node(from) == nil || w.node(to) == nil || from == to {
		return 0
	}
	return w.between(from, to).held
}

// tally is how many cuts, or holds, part the two.
func (l *link) tally(c *cut) *int32 {
	switch {
	case c.hold:
		return &l.holding
	case c.names != "":
		return &l.thinned
	}
	return &l.severed
}

// holdsBack says whether a hold keeps back a message that has come up on a link.
func (w *World) holdsBack(from, to raft.NodeID, m Message) bool {
	return w.between(from, to).holding != 0 && slices.ContainsFunc(w.cuts, func(c cut) bool {
		return c.hold && c.parts(from, to) && (c.names == "" || w.named(m, c.names)) && (c.match == nil || c.match(m))
	})
}

// hold keeps back what comes up on a link that is held.
func (w *World) hold(n *node, e queued) bool {
	p := w.packets.at(e.ref())
	from := raft.NodeID(p.from)
	if !w.holdsBack(from, n.id, p.message) {
		return false
	}
	w.between(from, n.id).held++
	w.counters.Held++
	w.kept = append(w.kept, e)
	return true
}

// release has come up again, now, what no hold keeps back any more.
func (w *World) release() {
	still := w.kept[:0]
	for _, e := range w.kept {
		if p := w.packets.at(e.ref()); w.holdsBack(raft.NodeID(p.from), raft.NodeID(e.id()), p.message) {
			still = append(still, e)
			continue
		}
		w.queue.pushAgain(w.now, e.what)
	}
	w.kept = still
}
