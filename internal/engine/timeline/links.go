package timeline

import (
	"slices"

	"raftsim/internal/model/script"
	"raftsim/raft"
	"raftsim/sim"
)

// Link returns the current settings of a link: the scenario's network, then its link rules, then the active timeline
// entries. The clients' links have [raft.None] at both ends; only entries for all nodes change them.
func (p *Play) Link(from, to raft.NodeID) sim.Link {
	now := BaseLink(p.Scenario.Network)
	for _, rule := range p.linkRules() {
		if rule.Covers(from, to) {
			changeLink(&now, &rule.Change)
		}
	}
	for _, i := range p.timeline.changes {
		e := &p.timeline.entries[i]
		if a, ok := e.Action.(script.SetNetwork); ok && p.timeline.changesLink(e, from, to) {
			changeLink(&now, &a.Change)
		}
	}
	return now
}

func (p *Play) linkRules() []script.LinkRule {
	if t := p.Scenario.Network.Topology; t != nil {
		return t.Links
	}
	return nil
}

func namesMessages(rule script.LinkRule) bool { return rule.Change.Some.Messages != "" }

// setTopology applies the scenario's link rules before the run starts.
func (p *Play) setTopology() {
	if len(p.linkRules()) == 0 {
		return
	}
	for _, from := range p.Watch.Nodes() {
		for _, to := range p.Watch.Nodes() {
			if link := p.Link(from.ID, to.ID); from != to && link != p.World.Link(from.ID, to.ID) {
				p.World.SetLink(from.ID, to.ID, link)
			}
		}
	}
}

// changesLink reports whether a started `network` entry applies to a link.
func (t *timeline) changesLink(e *entry, from, to raft.NodeID) bool {
	if e.groups != nil {
		return slices.Contains(e.groups[0], from) && slices.Contains(e.groups[1], to)
	}
	return len(e.nodes) == len(t.p.Watch.Nodes()) || slices.Contains(e.nodes, from) || slices.Contains(e.nodes, to)
}

func changeLink(l *sim.Link, c *script.NetworkChange) {
	if c.Latency != nil {
		l.Latency = sim.Range(*c.Latency)
	}
	if c.Tail != nil {
		l.Tail = tail(*c.Tail)
	}
	if c.Bandwidth != nil {
		l.Bandwidth = uint64(*c.Bandwidth)
	}
	if chances := someOf(c, *l); c.Some.All() {
		l.Loss, l.Duplicate, l.Reorder = chances.Loss, chances.Duplicate, chances.Reorder
	} else {
		l.Some = chances
	}
}

func tail(t script.Tail) sim.Tail {
	if t.Share == 0 {
		return sim.Tail{}
	}
	return sim.Tail{Chance: uint32(t.Share), Delay: sim.Range(t.Delay)}
}
