package sim

import (
	"cmp"
	"slices"

	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// CutID names one cut or one partition, so that it can be undone without touching others.
type CutID uint64

// cut is a cut of one direction, or a partition when groups is set.
type cut struct {
	id       CutID
	from, to raftdef.NodeID
	// groups holds each node's group, by its place; nodes that it does not reach are in group 0.
	groups []uint8
	// hold says that what is kept back is delivered later.
	hold bool
	// names, when not "", are those of the only messages that are kept back; blanks separate them.
	names string
	// match, if not nil, selects the only messages that a hold keeps back.
	match func(Message) bool
	// clients says that it parts clients from nodes: the end that is raftdef.None is all of them.
	clients bool
	// reached is set by [World.ConfineClients].
	reached [][]raftdef.NodeID
	// fault is the entry of the record that the cut belongs to.
	fault *fault.Fault
}

func (c *cut) parts(from, to raftdef.NodeID) bool {
	switch {
	case c.clients:
		return false // these are links between nodes
	case c.groups == nil:
		return c.from == from && c.to == to
	}
	return c.group(from) != c.group(to)
}

func (c *cut) group(id raftdef.NodeID) uint8 {
	if id > raftdef.NodeID(len(c.groups)) {
		return 0
	}
	return c.groups[id-1]
}

// Partition blocks all messages between the groups, including those in flight. Unlisted nodes and nodes added later
// form one more group. A node listed twice belongs to its first group, and unknown nodes are ignored. Clients are
// unaffected. Partitions and cuts accumulate.
func (w *World) Partition(groups [][]raftdef.NodeID) CutID {
	c := cut{groups: make([]uint8, len(w.nodes))}
	for g, group := range groups {
		for _, id := range group {
			// No more groups than nodes can have a member, so that the numbers suffice.
			if w.node(id) != nil && c.groups[id-1] == 0 {
				c.groups[id-1] = uint8(min(g, MaxNodes) + 1)
			}
		}
	}
	e := Event{Kind: EventPartition, Groups: groups}
	w.mark(e)
	for _, g := range c.groups {
		w.Mix(uint64(g))
	}
	w.counters.Partitions++
	c.fault, _ = w.claim("partition", &e)
	for _, group := range groups {
		c.fault.Groups = append(c.fault.Groups, slices.Clone(group))
	}
	return w.sever(c)
}

// Cut blocks messages from one node to another, including those in flight. The reverse direction is unaffected. Cuts of
// one link accumulate.
func (w *World) Cut(from, to raftdef.NodeID) CutID {
	return w.impede(cut{from: from, to: to})
}

// CutSome is like [World.Cut] but affects only messages in a space-separated list of names.
func (w *World) CutSome(from, to raftdef.NodeID, names string) CutID {
	return w.impede(cut{from: from, to: to, names: names})
}

// CutClients blocks client traffic, including messages in flight: requests to a node if from is [raftdef.None], and
// responses from a node if to is.
func (w *World) CutClients(from, to raftdef.NodeID) CutID {
	return w.impede(cut{from: from, to: to, clients: true})
}

// Impeded reports whether a partition, cut or hold affects any message from one node to another. [raftdef.None] stands
// for the clients.
func (w *World) Impeded(from, to raftdef.NodeID) bool {
	if from == raftdef.None || to == raftdef.None {
		return slices.ContainsFunc(w.clientCuts, func(c *cut) bool { return c.partsAnyClient(from, to) })
	}
	l := w.existingLink(from, to)
	return l != nil && (l.severed != 0 || l.filter != nil)
}

// Intercept is like [World.Impeded], for a caller that carries a packet itself and drops it if the result is true. The
// link's cuts and holds then count as [World.Matched].
func (w *World) Intercept(from, to raftdef.NodeID) bool {
	if from == raftdef.None || to == raftdef.None {
		return w.cutsClient(0, from, to)
	}
	if l := w.existingLink(from, to); l != nil && l.filter != nil {
		for _, c := range l.filter.cuts {
			if c.names == "" && c.match == nil { // the packet is none of the messages that a cut can select
				w.hit(c)
			}
		}
	}
	w.hitPartitions(from, to)
	return w.Impeded(from, to)
}

// Matched reports whether a cut or hold has applied to any message, even if it has been undone since. It is false for
// a partition of nodes alone.
func (w *World) Matched(id CutID) bool { return id-1 < CutID(len(w.matched)) && w.matched[id-1] }

// cutsClient reports whether a cut separates a client, whose end is raftdef.None, from a node. It marks all that do.
// Every request and response passes here, so it must stay small enough to be inlined.
func (w *World) cutsClient(client ClientID, from, to raftdef.NodeID) bool {
	return len(w.clientCuts) > 0 && w.markClientCuts(client, from, to)
}

func (w *World) markClientCuts(client ClientID, from, to raftdef.NodeID) (found bool) {
	for _, c := range w.clientCuts {
		if c.partsClient(client, from, to) {
			w.hit(c)
			found = true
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
func (w *World) Mend(from, to raftdef.NodeID) bool {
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

// impede cuts or holds one link.
func (w *World) impede(c cut) CutID {
	e, kind := Event{Kind: EventCut, From: c.from, Node: c.to}, "cut"
	if c.hold {
		e.Kind, kind = EventHold, "hold"
	}
	f, opened := w.claim(kind, &e)
	if opened {
		f.Selective = c.names != "" || c.match != nil
	}
	c.fault, f.Links = f, append(f.Links, fault.Link{From: c.from, To: c.to})
	w.mark(e)
	w.mixText(c.names)
	return w.sever(c)
}

// hit records that a cut or hold has applied to a message.
func (w *World) hit(c *cut) {
	w.matched[c.id-1] = true
	c.fault.Effects++
}

// hitPartitions credits the partitions that separate two nodes with a dropped message.
func (w *World) hitPartitions(from, to raftdef.NodeID) {
	for _, c := range w.partitions {
		if c.parts(from, to) {
			c.fault.Effects++
		}
	}
}

func (w *World) sever(c cut) CutID {
	w.faults.Attach(c.fault)
	if c.groups != nil {
		w.partitions = append(w.partitions, &c)
	}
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
	if c.clients || c.reached != nil {
		w.clientCuts = without(w.clientCuts, c)
	}
	if c.groups != nil {
		w.partitions = without(w.partitions, c)
	}
	w.eachLink(c, func(l *link) { w.detach(l, c) })
	w.faults.Detach(c.fault)
}

// eachLink visits the links between nodes that a cut affects.
func (w *World) eachLink(c *cut, visit func(*link)) {
	if c.groups == nil {
		if l := w.existingLink(c.from, c.to); l != nil && !c.clients {
			visit(l)
		}
		return
	}
	last := raftdef.NodeID(len(w.nodes))
	for from := raftdef.NodeID(1); from <= last; from++ {
		for to := raftdef.NodeID(1); to <= last; to++ {
			if c.parts(from, to) {
				visit(w.between(from, to))
			}
		}
	}
}

// severNewest applies a cut to the links of a node that has come after it.
func (w *World) severNewest(c *cut) {
	id := raftdef.NodeID(len(w.nodes))
	for other := raftdef.NodeID(1); other < id; other++ {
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
func (w *World) SetLink(from, to raftdef.NodeID, l Link) bool {
	if w.node(from) == nil || w.node(to) == nil || from == to {
		return w.reject(fault.Network, min(from, to))
	}
	e := Event{Kind: EventLink, From: from, Node: to, Link: l}
	w.mark(e)
	recordSetting(w, fault.Network, &e, w.Link(from, to), l, l != w.config.Link)
	defer w.combine(fault.Network, &e)
	w.between(from, to).renew(w.manner(l), w.now)
	return true
}

// SetClientLink changes the settings of all current and future client links.
func (w *World) SetClientLink(l Link) {
	e := Event{Kind: EventLink, Link: l}
	w.mark(e)
	recordSetting(w, fault.Network, &e, w.config.ClientLink, l, l != w.baseClientLink)
	defer w.combine(fault.Network, &e)
	w.config.ClientLink, w.layeredClients = l, nil
	m := w.manner(l)
	w.eachClientLink(func(l *link) { l.renew(m, w.now) })
}

// LayerLink names the faults behind the latest settings of a link, or of the client links if both ends are
// [raftdef.None]. The layers also decide the chances of the messages that they select, because a [Link] has only one
// selection. The simulation retains them until the next settings.
func (w *World) LayerLink(from, to raftdef.NodeID, layers *fault.Layers) {
	if l := w.existingLink(from, to); l != nil {
		l.manner = l.layered(layers)
	} else if from == raftdef.None && to == raftdef.None {
		w.layeredClients = w.manner(w.config.ClientLink).layered(layers)
		w.eachClientLink(func(l *link) { l.manner = w.layeredClients })
	}
}

func (w *World) clientManner() *manner {
	if w.layeredClients != nil {
		return w.layeredClients
	}
	return w.manner(w.config.ClientLink)
}

func (w *World) eachClientLink(visit func(*link)) {
	for _, h := range w.hosts {
		for _, to := range h.links {
			if to != nil {
				visit(&to.up)
				visit(&to.down)
			}
		}
	}
}
