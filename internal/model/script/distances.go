package script

import (
	"fmt"
	"slices"

	"raftsim/raft/raftdef"
)

// Where no link applies, the latency is the network's own. A file with distances uses that for the inside of a region,
// so a place without a link would be next to all others, and every figure too good.

// StatesDistances reports whether a link that names a region gives the latency between two regions.
func (s *Scenario) StatesDistances() bool {
	t := s.Network.Topology
	if t == nil {
		return false
	}
	return slices.ContainsFunc(t.Links, func(l LinkRule) bool {
		for i, a := range t.Regions {
			for k, b := range t.Regions {
				named := (l.From.Name == a.Name && l.To.standsFor(b)) || (l.To.Name == b.Name && l.From.standsFor(a))
				if i != k && named && l.Change.Latency != nil {
					return true
				}
			}
		}
		return false
	})
}

// standsFor reports whether one end of a link is a region, all or rest.
func (r *Region) standsFor(region Region) bool { return r.empty() || r.Name == region.Name }

// CheckDistances returns an error that names two places without a latency between them, if the scenario states
// distances. A place is a region, or a node in none.
func (s *Scenario) CheckDistances() error {
	if !s.StatesDistances() {
		return nil
	}
	t := s.Network.Topology
	places := slices.Clone(t.Regions)
	for id := raftdef.NodeID(1); int(id) <= s.Cluster.Names; id++ {
		placed := slices.ContainsFunc(t.Regions, func(r Region) bool { return slices.Contains(r.Nodes, id) })
		if !placed && s.boots(id) {
			places = append(places, Region{Name: id.String(), Nodes: []raftdef.NodeID{id}})
		}
	}
	for i, from := range places {
		for k, to := range places {
			if i == k || t.hasLatency(&from, &to) {
				continue
			}
			remedy := "add one to network.links"
			if last := max(i, k); last >= len(t.Regions) {
				remedy = "put " + places[last].Name + " into a region"
			}
			return fmt.Errorf("no link gives the latency from %s to %s, which would be as close as two nodes of one "+
				"region; %s", from.Name, to.Name, remedy)
		}
	}
	return nil
}

// boots reports whether a node founds the cluster, or joins it by an entry of the file.
func (s *Scenario) boots(id raftdef.NodeID) bool {
	return int(id) <= s.Cluster.Nodes || slices.ContainsFunc(s.Timeline, func(e Entry) bool {
		join, isJoin := e.Action.(Join)
		return isJoin && !e.Added() && slices.ContainsFunc(Parts(join.Nodes), func(p Selector) bool { return p.Node == id })
	})
}

// hasLatency reports whether the links give a latency to every message from one place to another. Clients use the links
// of their region's nodes, so they count only in a region without any.
func (t *Topology) hasLatency(from, to *Region) bool {
	var home *Region
	senders, receivers := from.Nodes, to.Nodes
	if len(senders) == 0 {
		home, senders = from, []raftdef.NodeID{raftdef.None}
	} else if len(receivers) == 0 {
		home, receivers = to, []raftdef.NodeID{raftdef.None}
	}
	for _, a := range senders {
		for _, b := range receivers {
			if !slices.ContainsFunc(t.Links, func(l LinkRule) bool { return l.Change.Latency != nil && l.Covers(home, a, b) }) {
				return false
			}
		}
	}
	return true
}
