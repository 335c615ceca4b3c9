package sim

import (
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
		return w.cutsClients(from, to)
	}
	return slices.ContainsFunc(w.cuts, func(c cut) bool { return c.parts(from, to) })
}

// cutsClients says whether a cut keeps apart the clients, which are raft.None, and a node.
func (w *World) cutsClients(from, to raft.NodeID) bool {
	return w.clientCuts != 0 && slices.ContainsFunc(w.cuts, func(c cut) bool { return c.clients && c.from == from && c.to == to })
}

// cutsOut says whether a cut of some messages keeps back this one.
//
//go:noinline
func (w *World) cutsOut(from, to raft.NodeID, m Message) bool {
	return slices.ContainsFunc(w.cuts, func(c cut) bool { return c.names != "" && !c.hold && c.parts(from, to) && w.named(m, c.names) })
}

// mixText adds a text to the fingerprint.
func (w *World) mixText(text string) {
	for _, b := range []byte(text) {
		w.Mix(uint64(b))
	}
}

// Undo undoes one partition, cut or hold. It returns false when it has been undone already.
func (w *World) Undo(id CutID) bool {
	i := slices.IndexFunc(w.cuts, func(c cut) bool { return c.id == id })
	if i < 0 {
		return false
	}
	c := w.cuts[i]
	kind := EventMend
	if c.hold {
		kind = EventRelease
	}
	w.mark(Event{Kind: kind, From: c.from, Node: c.to})
	w.unsever(i)
	if c.hold {
		w.release()
	}
	return true
}

// Mend undoes every cut from one node to another; partitions stay. It returns false when there is none.
func (w *World) Mend(from, to raft.NodeID) bool {
	mended := false
	for i := len(w.cuts) - 1; i >= 0; i-- {
		if c := &w.cuts[i]; c.groups == nil && !c.hold && c.from == from && c.to == to {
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
	if !slices.ContainsFunc(w.cuts, func(c cut) bool { return !c.hold }) {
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
	w.lastCut++
	c.id = w.lastCut
	w.cuts = append(w.cuts, c)
	*w.tally(&c)++
	w.count(&c, 1)
	return c.id
}

func (w *World) unsever(i int) {
	c := w.cuts[i]
	w.cuts = slices.Delete(w.cuts, i, i+1)
	*w.tally(&c)--
	w.count(&c, -1)
}

// tally is how many of its kind are in force.
func (w *World) tally(c *cut) *int {
	switch {
	case c.hold:
		return &w.holds
	case c.clients:
		return &w.clientCuts
	}
	return &w.severed
}

// count adds to the links that a cut parts.
func (w *World) count(c *cut, by int32) {
	last := raft.NodeID(len(w.nodes))
	for from := raft.NodeID(1); from <= last; from++ {
		for to := raft.NodeID(1); to <= last; to++ {
			if c.parts(from, to) {
				*w.between(from, to).tally(c) += by
			}
		}
	}
}

// severNewest applies a cut to the links of a node that has come after it.
func (w *World) severNewest(c *cut) {
	id := raft.NodeID(len(w.nodes))
	for other := raft.NodeID(1); other < id; other++ {
		if c.parts(other, id) {
			*w.between(other, id).tally(c)++
		}
		if c.parts(id, other) {
			*w.between(id, other).tally(c)++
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
