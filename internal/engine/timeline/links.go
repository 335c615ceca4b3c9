package timeline

import (
	"slices"

	"raftsim/internal/fault"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Link returns the current settings of a link: the scenario's network, then its link rules, then the active timeline
// entries. The clients' links have [raftdef.None] at both ends; only entries for all nodes change them. If several
// selections of messages have chances of their own, Some is the one that loses or reorders most.
func (p *Play) Link(from, to raftdef.NodeID) sim.Link {
	link, _ := p.layeredLink(from, to)
	return link
}

// layeredLink is like [Play.Link], and also returns the layers behind the settings. They are nil if only the scenario's
// network applies.
func (p *Play) layeredLink(from, to raftdef.NodeID) (sim.Link, *fault.Layers) {
	b := p.buildLink(nil, from, to)
	if p.odd.has(from, shape.RepliesLate) {
		b.addShares(nil, &script.NetworkChange{})
		b.link.Latency = p.OddLatency(from, b.link.Latency)
		b.latency = append(b.latency, p.odd.entry(shape.RepliesLate))
	}
	return b.finish()
}

// buildLink applies the open faults to a configured link. home is the region of the clients at the end
// [raftdef.None], or nil.
func (p *Play) buildLink(home *script.Region, from, to raftdef.NodeID) linkBuilder {
	configured, slot := (*Play).configuredLink, linkSlot(from, to)
	if home != nil {
		configured, slot = (*Play).configuredClientLink, linkSlot(raftdef.None, raftdef.None)
	}
	b := configured(p, home, from, to)
	base := b.link
	for f, e := range p.timeline.layers(slot) {
		if e == nil {
			b.addValue(f)
		} else if a, ok := e.Action.(script.SetNetwork); ok && p.timeline.changesLink(e, home, from, to) {
			b.addEntry(e, &a.Change, &base)
		}
	}
	return b
}

// configuredLink applies the scenario's link rules to its network. home is as for [Play.buildLink].
func (p *Play) configuredLink(home *script.Region, from, to raftdef.NodeID) linkBuilder {
	b := linkBuilder{link: BaseLink(p.Scenario.Network), network: &p.Scenario.Network}
	for _, rule := range p.linkRules() {
		if rule.Covers(home, from, to) {
			b.addRule(&rule.Change)
		}
	}
	return b
}

func linkSlot(from, to raftdef.NodeID) fault.Slot {
	return fault.Slot{Kind: fault.Network, Link: fault.Link{From: from, To: to}}
}

// linkBuilder combines the changes of one link.
type linkBuilder struct {
	link    sim.Link
	network *script.Network
	// layers is nil until the first change. latency and bandwidth list the faults behind those settings.
	layers             *fault.Layers
	latency, bandwidth []*fault.Fault
}

func selection(s script.Some) fault.Selection {
	return fault.Selection{Above: uint32(s.Above), Names: s.Messages}
}

// addShares adds the chances of a change. f is nil for a link rule.
func (b *linkBuilder) addShares(f *fault.Fault, c *script.NetworkChange) {
	if n := b.network; b.layers == nil {
		b.layers = &fault.Layers{}
		for chance, ppm := range [...]script.PPM{n.Loss, n.Duplicate, n.Reorder} {
			if ppm > 0 {
				b.layers.Set(fault.Chance(chance), fault.Share{Selection: selection(n.Some), PPM: uint32(ppm)})
			}
		}
	}
	for chance, ppm := range [...]*script.PPM{c.Loss, c.Duplicate, c.Reorder} {
		if ppm != nil {
			b.layers.Set(fault.Chance(chance), fault.Share{Fault: f, Selection: selection(c.Some), PPM: uint32(*ppm)})
		}
	}
}

func (b *linkBuilder) addRule(c *script.NetworkChange) {
	b.addShares(nil, c)
	if c.Latency != nil {
		b.link.Latency = sim.Range(*c.Latency)
	}
	if c.Tail != nil {
		b.link.Tail = tail(*c.Tail)
	}
	if c.Bandwidth != nil {
		b.link.Bandwidth = uint64(*c.Bandwidth)
	}
}

// addEntry adds an open entry. base is the link without any.
func (b *linkBuilder) addEntry(e *entry, c *script.NetworkChange, base *sim.Link) {
	b.addShares(&e.fault, c)
	if c.Latency != nil {
		stack(e, &b.link.Latency, &b.latency, sim.Range(*c.Latency), base.Latency, longer)
	}
	if c.Tail != nil {
		next := tail(*c.Tail)
		combined, replaces := overlay(e, b.link.Tail, next, base.Tail, longerTail)
		if replaces {
			b.layers.Tails = nil
		}
		if e.fault.Effects == 0 && combined.Chance < b.link.Tail.Chance {
			b.layers.Milder = append(b.layers.Milder, fault.Share{Fault: &e.fault})
		}
		b.link.Tail = combined
		b.layers.Tails = append(b.layers.Tails, fault.Tail{
			Fault: &e.fault, PPM: next.Chance, Min: next.Delay.Min, Max: next.Delay.Max,
		})
	}
	if c.Bandwidth != nil {
		stack(e, &b.link.Bandwidth, &b.bandwidth, uint64(*c.Bandwidth), base.Bandwidth, lowerLimit)
	}
}

// addValue adds the fields that Go code has set.
func (b *linkBuilder) addValue(f *fault.Fault) {
	b.addShares(f, &script.NetworkChange{})
	was, _ := b.finish()
	now := fault.Overlay(f, was)
	if now.Latency != was.Latency {
		b.latency = nil
	}
	if now.Bandwidth != was.Bandwidth {
		b.bandwidth = nil
	}
	if t := now.Tail; t != was.Tail {
		b.layers.Tails = []fault.Tail{{Fault: f, PPM: t.Chance, Min: t.Delay.Min, Max: t.Delay.Max}}
	}
	before := [...]uint32{was.Loss, was.Duplicate, was.Reorder}
	selected := [...]uint32{now.Some.Loss, now.Some.Duplicate, now.Some.Reorder}
	for i, ppm := range [...]uint32{now.Loss, now.Duplicate, now.Reorder} {
		if now.Some != was.Some {
			b.layers.Shares[i] = nil
		}
		if ppm != before[i] || now.Some != was.Some {
			b.layers.Set(fault.Chance(i), fault.Share{Fault: f, PPM: ppm})
		}
		only := fault.Selection{Above: now.Some.Above, Names: now.Some.Names}
		if now.Some != was.Some && only != (fault.Selection{}) {
			b.layers.Set(fault.Chance(i), fault.Share{Fault: f, Selection: only, PPM: selected[i]})
		}
	}
	b.link = now
}

// stack applies [overlay] to a setting, and updates the list of the faults that contribute to it.
func stack[T comparable](e *entry, setting *T, faults *[]*fault.Fault, next, base T, harsher func(a, b T) T) {
	value, replaces := overlay(e, *setting, next, base, harsher)
	switch {
	case replaces || value == next && value != *setting:
		*faults = append((*faults)[:0], &e.fault)
	case value != *setting || value == next:
		*faults = append(*faults, &e.fault)
	default:
		e.fault.Futile = fault.Masked
	}
	*setting = value
}

// longerTail returns a bound on two tails. Each still applies by itself; see [fault.Layers].
func longerTail(a, b sim.Tail) sim.Tail {
	return sim.Tail{Chance: max(a.Chance, b.Chance), Delay: longer(a.Delay, b.Delay)}
}

// finish derives the link's chances from its layers.
func (b *linkBuilder) finish() (sim.Link, *fault.Layers) {
	l := &b.link
	if b.layers == nil {
		return *l, nil
	}
	b.layers.Delays = append(b.latency, b.bandwidth...)
	usual := b.chancesOf(fault.Selection{})
	l.Loss, l.Duplicate, l.Reorder, l.Some = usual.Loss, usual.Duplicate, usual.Reorder, sim.Some{}
	for _, shares := range b.layers.Shares {
		for _, share := range shares {
			if share.Selection == (fault.Selection{}) {
				continue
			}
			if s := b.chancesOf(share.Selection); max(s.Loss, s.Reorder) >= max(l.Some.Loss, l.Some.Reorder) {
				l.Some = s
			}
		}
	}
	return *l, b.layers
}

// chancesOf returns the chances of a message that is in one selection, and in no other.
func (b *linkBuilder) chancesOf(only fault.Selection) sim.Some {
	selects := func(s fault.Selection) bool { return s == only || s == fault.Selection{} }
	return sim.Some{
		Above: only.Above, Names: only.Names, Loss: b.layers.PPM(fault.Loss, selects),
		Duplicate: b.layers.PPM(fault.Duplicate, selects), Reorder: b.layers.PPM(fault.Reorder, selects),
	}
}

func (p *Play) linkRules() []script.LinkRule {
	if t := p.Scenario.Network.Topology; t != nil {
		return t.Links
	}
	return nil
}

func namesMessages(rule script.LinkRule) bool { return rule.Change.Some.Messages != "" }

// setBaseLinks gives the links between nodes settings that are no fault.
func (p *Play) setBaseLinks(settings func(from, to raftdef.NodeID) (sim.Link, *fault.Layers)) {
	p.World.Faults().As(fault.Baseline, func() {
		for from, to := range p.links {
			link, layers := settings(from, to)
			if link != p.World.Link(from, to) {
				p.World.SetLink(from, to, link)
			}
			if link.Some != (sim.Some{}) {
				p.World.LayerLink(from, to, layers)
			}
		}
	})
}

// links yields the ends of every link between nodes.
func (p *Play) links(yield func(from, to raftdef.NodeID) bool) {
	for _, from := range p.Watch.Nodes() {
		for _, to := range p.Watch.Nodes() {
			if from != to && !yield(from.ID, to.ID) {
				return
			}
		}
	}
}

// beginNetwork opens a `network` entry. One that only ends faults needs no message to have its effect.
func (t *timeline) beginNetwork(e *entry, c *script.NetworkChange) {
	positive := func(chance *script.PPM) bool { return chance != nil && *chance > 0 }
	switch {
	case c.Latency != nil || c.Bandwidth != nil:
		e.fault.Futile = "no message was sent on its links"
	case c.Tail != nil && c.Tail.Share > 0:
		e.fault.Futile = "no message was delayed"
	case positive(c.Loss) || positive(c.Duplicate) || positive(c.Reorder):
		e.fault.Futile = "no message was lost, duplicated or reordered"
	default:
		e.fault.Effects++
	}
	t.faults.AddSetting(&e.fault)
	t.setLinks(e)
}

// setLinks updates the links of a `network` entry that starts or ends.
func (t *timeline) setLinks(e *entry) {
	p, w := t.p, t.p.World
	var link sim.Link
	var layers *fault.Layers
	// Mostly, nothing tells the links apart, and they can share their settings.
	alike, known := len(p.linkRules()) == 0 && !slices.ContainsFunc(t.faults.Settings(), t.changesSomeLinks), false
	alike = alike && !p.odd.active.Has(shape.RepliesLate)
	for from, to := range p.links {
		if !t.changesLink(e, nil, from, to) {
			continue
		}
		if !known {
			link, layers = p.layeredLink(from, to)
			known = alike
		}
		w.SetLink(from, to, link)
		w.LayerLink(from, to, layers)
	}
	if len(e.nodes) == len(p.Watch.Nodes()) {
		p.setClientLink(p.layeredLink(raftdef.None, raftdef.None))
	} else {
		w.UpdatePlacedLinks()
	}
}

func (p *Play) setClientLink(link sim.Link, layers *fault.Layers) {
	link, layers = p.forClients(link, layers)
	p.World.SetClientLink(link)
	p.World.LayerLink(raftdef.None, raftdef.None, layers)
}

// forClients leaves out duplicates unless the subject has sessions, without which it cannot recognize them.
func (p *Play) forClients(link sim.Link, layers *fault.Layers) (sim.Link, *fault.Layers) {
	if layers != nil && !p.caps.Has(capability.Sessions) {
		layers.Shares[fault.Duplicate] = nil
	}
	return p.clientLink(link), layers
}

func (t *timeline) changesSomeLinks(f *fault.Fault) bool {
	if f.Origin != fault.Timeline {
		return f.Slot.Kind == fault.Network
	}
	e := &t.entries[f.Entry]
	_, network := e.Action.(script.SetNetwork)
	return network && len(e.nodes) != len(t.p.Watch.Nodes())
}

// changesLink reports whether a started `network` entry applies to a link. home is as for [Play.buildLink].
func (t *timeline) changesLink(e *entry, home *script.Region, from, to raftdef.NodeID) bool {
	if e.groups != nil {
		return t.atEnd(e, 0, home, from) && t.atEnd(e, 1, home, to)
	}
	return len(e.nodes) == len(t.p.Watch.Nodes()) || t.includes(e.nodes, home, from) || t.includes(e.nodes, home, to)
}

func tail(t script.Tail) sim.Tail {
	if t.Share == 0 {
		return sim.Tail{}
	}
	return sim.Tail{Chance: uint32(t.Share), Delay: sim.Range(t.Delay)}
}
