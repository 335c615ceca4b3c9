package sim

import (
	"cmp"
	"slices"
	"time"

	"raftsim/raft"
)

// CutID names one cut or one partition, so that it can be undone without touching others.
type CutID uint64

// cut is a cut of one direction, or a partition when groups is set.
type cut struct {
	id       CutID
	from, to raft.NodeID
	// groups holds each node's group, by its place; nodes that it does not reach are in group 0.
	groups []uint8
	// hold says that what is kept back is delivered later.
	hold bool
	// names, when not "", are those of the only messages that are kept back; blanks separate them.
	names string
	// match, if not nil, selects the only messages that a hold keeps back.
	match func(Message) bool
	// clients says that it parts clients from nodes: the end that is raft.None is all of them.
	clients bool
}

func (c *cut) parts(from, to raft.NodeID) bool {
	switch {
	case c.clients:
		return false // these are links between nodes
	case c.groups == nil:
		return c.from == from && c.to == to
	}
	return c.group(from) != c.group(to)
}

func (c *cut) group(id raft.NodeID) uint8 {
	if id > raft.NodeID(len(c.groups)) {
		return 0
	}
	return c.groups[id-1]
}

// Crash simulates a power failure: the node loses its memory and a random part of its unsynced data. Messages in flight
// are unaffected, but are dropped if they arrive while it is down. It returns false if the node is already down or does
// not exist. It cancels a pending restart from [Disk].Crashes.
func (w *World) Crash(id raft.NodeID) bool {
	n := w.node(id)
	if n == nil {
		return false
	}
	returns := n.disk.restarts
	n.disk.restarts = false
	if n.process == nil && !n.booting {
		return returns
	}
	w.end(n, (*disk).crash)
	return true
}

// Restart schedules a boot of a stopped node at the current time. It returns false if the node is up, is already
// scheduled to boot, or does not exist.
func (w *World) Restart(id raft.NodeID) bool {
	n := w.node(id)
	if n == nil || n.process != nil || n.booting {
		return false
	}
	n.disk.restarts = false
	w.scheduleBoot(n)
	return true
}

// Wipe erases the disk of a node, which crashes if it is up; the next boot finds nothing. It is not restarted. It returns
// false when there is no such node, or it has never booted.
func (w *World) Wipe(id raft.NodeID) bool {
	n := w.node(id)
	if n == nil || n.boots == 0 && !n.booting {
		return false
	}
	if n.process != nil || n.booting {
		w.end(n, (*disk).crash)
	}
	w.mark(Event{Kind: EventWipe, Node: id})
	w.counters.Wipes++
	n.wipes++
	n.gaveUp = nil
	n.disk.restarts = false
	n.disk.wipe()
	return true
}

// Pause suspends a node, like a long VM pause. Its messages and timers are queued. It returns false if the node is down
// or already paused.
func (w *World) Pause(id raft.NodeID) bool {
	n := w.node(id)
	if n == nil || n.process == nil || n.paused {
		return false
	}
	w.mark(Event{Kind: EventPause, Node: id})
	w.counters.Pauses++
	n.paused = true
	return true
}

// Resume ends a pause. Queued events are handled at the current time, in order, before new ones. It returns false if
// the node is not paused.
func (w *World) Resume(id raft.NodeID) bool {
	n := w.node(id)
	if n == nil || !n.paused {
		return false
	}
	w.mark(Event{Kind: EventResume, Node: id})
	n.paused = false
	if p, ok := n.process.(interface{ ResumedAt(time.Duration) }); ok {
		p.ResumedAt(w.now)
	}
	w.requeueHeld(n)
	return true
}

// Partition blocks all messages between the groups, including those in flight. Unlisted nodes and nodes added later
// form one more group. A node listed twice belongs to its first group, and unknown nodes are ignored. Clients are
// unaffected. Partitions and cuts accumulate.
func (w *World) Partition(groups [][]raft.NodeID) CutID {
	c := cut{groups: make([]uint8, len(w.nodes))}
	for g, group := range groups {
		for _, id := range group {
			// No more groups than nodes can have a member, so that the numbers suffice.
			if w.node(id) != nil && c.groups[id-1] == 0 {
				c.groups[id-1] = uint8(min(g, MaxNodes) + 1)
			}
		}
	}
	w.mark(Event{Kind: EventPartition, Groups: groups})
	for _, g := range c.groups {
		w.Mix(uint64(g))
	}
	w.counters.Partitions++
	return w.sever(c)
}

// Cut blocks messages from one node to another, including those in flight. The reverse direction is unaffected. Cuts of
// one link accumulate.
func (w *World) Cut(from, to raft.NodeID) CutID {
	w.mark(Event{Kind: EventCut, From: from, Node: to})
	return w.sever(cut{from: from, to: to})
}

// CutSome is like [World.Cut] but affects only messages in a space-separated list of names.
func (w *World) CutSome(from, to raft.NodeID, names string) CutID {
	w.mark(Event{Kind: EventCut, From: from, Node: to})
	w.mixText(names)
	return w.sever(cut{from: from, to: to, names: names})
}

// CutClients blocks client traffic, including messages in flight: requests to a node if from is [raft.None], and
// responses from a node if to is.
func (w *World) CutClients(from, to raft.NodeID) CutID {
	w.mark(Event{Kind: EventCut, From: from, Node: to})
	return w.sever(cut{from: from, to: to, clients: true})
}

// Impeded reports whether a partition, cut or hold affects any message from one node to another. [raft.None] stands
// for the clients.
func (w *World) Impeded(from, to raft.NodeID) bool {
	if from == raft.None || to == raft.None {
		return slices.ContainsFunc(w.clientCuts, func(c *cut) bool { return c.from == from && c.to == to })
	}
	l := w.existingLink(from, to)
	return l != nil && (l.severed != 0 || l.filter != nil)
}

// Intercept is like [World.Impeded], for a caller that carries a packet itself and drops it if the result is true. The
// link's cuts and holds then count as [World.Matched].
func (w *World) Intercept(from, to raft.NodeID) bool {
	if from == raft.None || to == raft.None {
		return w.cutsClients(from, to)
	}
	if l := w.existingLink(from, to); l != nil && l.filter != nil {
		for _, c := range l.filter.cuts {
			if c.names == "" && c.match == nil { // the packet is none of the messages that a cut can select
				w.matched[c.id-1] = true
			}
		}
	}
	return w.Impeded(from, to)
}

// Matched reports whether a cut or hold has applied to any message, even if it has been undone since. It is false for
// a partition.
func (w *World) Matched(id CutID) bool { return id-1 < CutID(len(w.matched)) && w.matched[id-1] }

// cutsClients reports whether a cut separates the clients, which are raft.None, from a node. It marks all that do.
func (w *World) cutsClients(from, to raft.NodeID) (found bool) {
	for _, c := range w.clientCuts {
		if c.from == from && c.to == to {
			w.matched[c.id-1], found = true, true
		}
	}
	return found
}

// mixText adds a text to the fingerprint.
func (w *World) mixText(text string) {
	for _, b := range []byte(text) {
		w.Mix(uint64(b))
	}
}

// Undo undoes one partition, cut or hold. It returns false when it has been undone already.
func (w *World) Undo(id CutID) bool {
	i, found := slices.BinarySearchFunc(w.cuts, id, func(c *cut, id CutID) int { return cmp.Compare(c.id, id) })
	if !found {
		return false
	}
	c := w.cuts[i]
	kind := EventMend
	if c.hold {
		kind = EventRelease
	}
	w.mark(Event{Kind: kind, From: c.from, Node: c.to})
	w.unsever(i)
	return true
}

// Mend undoes every cut from one node to another; partitions stay. It returns false when there is none.
func (w *World) Mend(from, to raft.NodeID) bool {
	mended := false
	for i := len(w.cuts) - 1; i >= 0; i-- {
		if c := w.cuts[i]; c.groups == nil && !c.hold && c.from == from && c.to == to {
			if !mended {
				w.mark(Event{Kind: EventMend, From: from, Node: to})
			}
			w.unsever(i)
			mended = true
		}
	}
	return mended
}

// Heal undoes every partition and every cut. It returns false when there is none.
func (w *World) Heal() bool {
	if !slices.ContainsFunc(w.cuts, func(c *cut) bool { return !c.hold }) {
		return false
	}
	w.mark(Event{Kind: EventHeal})
	for i := len(w.cuts) - 1; i >= 0; i-- {
		if !w.cuts[i].hold {
			w.unsever(i)
		}
	}
	return true
}

func (w *World) sever(c cut) CutID {
	w.matched = append(w.matched, false)
	c.id = CutID(len(w.matched))
	w.cuts = append(w.cuts, &c)
	if c.clients {
		w.clientCuts = append(w.clientCuts, &c)
	}
	w.eachLink(&c, func(l *link) { l.attach(&c) })
	return c.id
}

func (w *World) unsever(i int) {
	c := w.cuts[i]
	if i == 0 { // cuts mostly end in the order in which they began
		w.cuts = w.cuts[1:]
	} else {
		w.cuts = slices.Delete(w.cuts, i, i+1)
	}
	if c.clients {
		w.clientCuts = without(w.clientCuts, c)
	}
	w.eachLink(c, func(l *link) { w.detach(l, c) })
}

// eachLink visits the links between nodes that a cut affects.
func (w *World) eachLink(c *cut, visit func(*link)) {
	if c.groups == nil {
		if l := w.existingLink(c.from, c.to); l != nil && !c.clients {
			visit(l)
		}
		return
	}
	last := raft.NodeID(len(w.nodes))
	for from := raft.NodeID(1); from <= last; from++ {
		for to := raft.NodeID(1); to <= last; to++ {
			if c.parts(from, to) {
				visit(w.between(from, to))
			}
		}
	}
}

// severNewest applies a cut to the links of a node that has come after it.
func (w *World) severNewest(c *cut) {
	id := raft.NodeID(len(w.nodes))
	for other := raft.NodeID(1); other < id; other++ {
		if c.parts(other, id) {
			w.between(other, id).attach(c)
		}
		if c.parts(id, other) {
			w.between(id, other).attach(c)
		}
	}
}

// SetLink changes a link's settings for future messages. Messages in flight keep their arrival times and are not
// overtaken. It returns false if the link does not exist.
func (w *World) SetLink(from, to raft.NodeID, l Link) bool {
	if w.node(from) == nil || w.node(to) == nil || from == to {
		return false
	}
	w.mark(Event{Kind: EventLink, From: from, Node: to, Link: l})
	w.between(from, to).renew(w.manner(l), w.now)
	return true
}

// SetClientLink changes the settings of all current and future client links.
func (w *World) SetClientLink(l Link) {
	w.mark(Event{Kind: EventLink, Link: l})
	w.config.ClientLink = l
	m := w.manner(l)
	for _, h := range w.hosts {
		for _, to := range h.links {
			if to != nil {
				to.up.renew(m, w.now)
				to.down.renew(m, w.now)
			}
		}
	}
}
