package timeline

import (
	"cmp"
	"math"
	"slices"

	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file gives the clients of a region its links and its faults. A fault is the region's if it covers all of the
// region's nodes. Probes and raftsim's other checking clients have no region: they are beside the node that they ask.

// RegionOf returns the region of a client of the workload, or nil. A client of a burst has a number above the
// scenario's count, and shares the region of one of the scenario's clients.
func (p *Play) RegionOf(client int) *script.Region {
	if p.homes == nil {
		return nil
	}
	return p.homes[(client-1)%len(p.homes)]
}

// placeClient implements [workload.Env].Place.
func (p *Play) placeClient(c sim.ClientID) []raftdef.NodeID {
	home := p.RegionOf(int(c))
	if home == nil {
		return nil
	}
	p.World.PlaceClient(c, sim.Placement{
		Like: (c-1)%sim.ClientID(len(p.homes)) + 1,
		Link: func(from, to raftdef.NodeID) (sim.Link, *fault.Layers) {
			b := p.buildLink(home, from, to)
			return p.forClients(b.finish())
		},
	})
	return home.Nodes
}

// configuredClientLink is [Play.configuredLink] for the clients of a region. They reach a node elsewhere as well as the
// best node of their region does, so the rules may name regions or single nodes.
func (p *Play) configuredClientLink(home *script.Region, from, to raftdef.NodeID) linkBuilder {
	if len(home.Nodes) == 0 || slices.Contains(home.Nodes, max(from, to)) {
		return p.configuredLink(home, from, to)
	}
	through := func(id raftdef.NodeID) (_, _ raftdef.NodeID) { return cmp.Or(from, id), cmp.Or(to, id) }
	link := func(id raftdef.NodeID) sim.Link {
		from, to := through(id)
		return ConfiguredLink(p, from, to)
	}
	best := slices.MinFunc(home.Nodes, func(a, b raftdef.NodeID) int {
		one, other := link(a), link(b)
		return cmp.Or(cmp.Compare(one.Loss, other.Loss), cmp.Compare(one.Latency.Max, other.Latency.Max),
			cmp.Compare(one.Tail.Chance, other.Tail.Chance),
			cmp.Compare(cmp.Or(other.Bandwidth, math.MaxUint64), cmp.Or(one.Bandwidth, math.MaxUint64)))
	})
	from, to = through(best)
	return p.configuredLink(nil, from, to)
}

// includes reports whether some nodes include a node or, for [raftdef.None], the clients of a region. home may be nil.
func (t *timeline) includes(nodes []raftdef.NodeID, home *script.Region, id raftdef.NodeID) bool {
	if id != raftdef.None || home == nil {
		return slices.Contains(nodes, id)
	}
	return len(nodes) == len(t.p.Watch.Nodes()) || home.Within(nodes)
}

// atEnd is like [timeline.includes] for one end of an entry's links. A region without nodes belongs to rest.
func (t *timeline) atEnd(e *entry, end int, home *script.Region, id raftdef.NodeID) bool {
	onlyClients := id == raftdef.None && home != nil && len(home.Nodes) == 0
	return t.includes(e.groups[end], home, id) || (onlyClients && hasRest(&e.targets[end]))
}

// addRegionsToGroups puts each client that a partition does not name into the groups that have a node of its region.
// The clients of a region without nodes belong to rest, which is the index of a group, or negative.
func (t *timeline) addRegionsToGroups(e *entry, rest int) {
	named := slices.Concat(e.clients...)
	if t.p.homes == nil || slices.Contains(named, 0) { // 0 stands for all other clients
		return
	}
	if e.clients == nil {
		e.clients = make([][]int, len(e.groups))
	}
	for i, home := range t.p.homes {
		if slices.Contains(named, i+1) {
			continue
		}
		inRegion := func(id raftdef.NodeID) bool { return slices.Contains(home.Nodes, id) }
		for g, group := range e.groups {
			if slices.ContainsFunc(group, inRegion) || (len(home.Nodes) == 0 && g == rest) {
				e.clients[g] = append(slices.Clip(e.clients[g]), i+1)
			}
		}
	}
}

// cutRegions extends a cut between nodes to the clients of the regions at its ends. A call needs both directions, so
// they lose both. They still reach the nodes of their own region.
func (t *timeline) cutRegions(e *entry) {
	if t.p.homes == nil || len(e.cuts) == 0 {
		return
	}
	reached, confines := make([][]raftdef.NodeID, len(t.p.homes)+1), false
	for i, home := range t.p.homes {
		sends, receives := t.atEnd(e, 0, home, raftdef.None), t.atEnd(e, 1, home, raftdef.None)
		if !sends && !receives {
			continue
		}
		reached[i+1], confines = []raftdef.NodeID{}, true
		for _, n := range t.p.Watch.Nodes() {
			cut := (sends && slices.Contains(e.groups[1], n.ID)) || (receives && slices.Contains(e.groups[0], n.ID))
			if !cut || slices.Contains(home.Nodes, n.ID) {
				reached[i+1] = append(reached[i+1], n.ID)
			}
		}
	}
	if confines {
		t.p.World.ConfineClients(e.cuts[0], reached)
	}
}
