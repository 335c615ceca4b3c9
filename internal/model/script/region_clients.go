package script

import (
	"slices"
	"strings"

	"raftsim/raft/raftdef"
)

// This file has the clients of regions.

// ClientRegions returns the region of each client in order, or nil if the clients have none.
func (s *Scenario) ClientRegions() []*Region { return s.Network.Topology.homes(s.Clients.Count) }

// homes implements [Scenario.ClientRegions]. t may be nil. Fuzzing and shrinking change the number of clients, so
// further clients take the regions of the named ones in turn.
func (t *Topology) homes(clients int) (homes []*Region) {
	if t == nil {
		return nil
	}
	named := 0
	for _, region := range t.Regions {
		named += len(region.Clients)
	}
	if named == 0 {
		return nil
	}
	for i := range clients {
		k := slices.IndexFunc(t.Regions, func(r Region) bool { return slices.Contains(r.Clients, i%named+1) })
		homes = append(homes, &t.Regions[k])
	}
	return homes
}

// withClients returns a copy that names exactly some number of clients. It lacks the regions that this leaves empty,
// and their link rules.
func (t *Topology) withClients(clients int) *Topology {
	exact, homes := &Topology{Links: slices.Clone(t.Links)}, t.homes(clients)
	for _, region := range t.Regions {
		region.Clients = nil
		for i, home := range homes {
			if home.Name == region.Name {
				region.Clients = append(region.Clients, i+1)
			}
		}
		if !region.empty() {
			exact.Regions = append(exact.Regions, region)
			continue
		}
		exact.Links = slices.DeleteFunc(exact.Links, func(l LinkRule) bool {
			return l.From.Name == region.Name || l.To.Name == region.Name
		})
	}
	return exact
}

// Within reports whether the region has nodes, and all of them are among some. Its clients share a setting or a fault
// only then, so one node's faults spare them.
func (r *Region) Within(nodes []raftdef.NodeID) bool {
	outside := func(id raftdef.NodeID) bool { return !slices.Contains(nodes, id) }
	return len(r.Nodes) > 0 && !slices.ContainsFunc(r.Nodes, outside)
}

// hasClients reports whether one end of a link rule includes the clients of a region.
func (r *Region) hasClients(home, otherEnd *Region) bool {
	includes := func(end *Region) bool { return !end.empty() && (end.Name == home.Name || home.Within(end.Nodes)) }
	if !r.empty() {
		return includes(r)
	}
	return r.Name == "all" || (r.Name == "rest" && !includes(otherEnd))
}

// placeClient reads a client of a region. homes has the regions of the clients so far.
func (r *reader) placeClient(n *node, region *Region, homes map[int]string) {
	number, ok := r.clientNumber(n)
	switch {
	case !ok:
	case number == otherClients:
		r.on(n, "name each client of a region, as in [n1, c1, c2]")
	case homes[number] != "":
		r.on(n, "%s is already in region %s", n.text, homes[number])
	default:
		homes[number] = region.Name
		region.Clients = append(region.Clients, number)
	}
}

// requireAllPlaced refuses a client without a region beside others that have one. It would be next to every node.
func (r *reader) requireAllPlaced(n *node, homes map[int]string) {
	for number := 1; len(homes) > 0 && number <= r.to.Clients.Count; number++ {
		if homes[number] == "" {
			r.on(n, "%s has no region; put each of the %d clients into a region, or none of them",
				ClientName(number), r.to.Clients.Count)
			return
		}
	}
}

// regionName returns the name in region(NAME), and reports whether a word has that form.
func regionName(s string) (string, bool) {
	rest, opens := strings.CutPrefix(s, "region(")
	name, closes := strings.CutSuffix(rest, ")")
	return name, opens && closes
}

// clientsOfBareRegion returns the clients of the region that a word selects, if that has no nodes.
func (r *reader) clientsOfBareRegion(s string) []int {
	name, isRegion := regionName(s)
	for _, region := range r.definedRegions() {
		if isRegion && region.Name == name && len(region.Nodes) == 0 {
			return region.Clients
		}
	}
	return nil
}

// ClientChoice limits a measurement to the requests of one client, or of the clients of a region. The zero value
// selects all.
type ClientChoice struct {
	Number int
	Region string
}

// String formats the value of `on`, or returns "" for all clients.
func (c ClientChoice) String() string {
	switch {
	case c.Region != "":
		return "region(" + c.Region + ")"
	case c.Number != 0:
		return ClientName(c.Number)
	}
	return ""
}

// clientChoice reads `on` for a measurement of requests.
func (r *reader) clientChoice(n *node) (c ClientChoice) {
	name, isRegion := regionName(n.text)
	switch {
	case isRegion:
		c.Region = name
		if region, ok := r.region(n, name); ok && len(region.Clients) == 0 {
			r.on(n, "region %s has no clients; name them under network.regions, as in %s: [n1, c1]", name, name)
		}
	case r.namesClients(n.text):
		c.Number, _ = r.client(n)
	case n.text != "all":
		r.on(n, "requests are measured by clients; write on: c1, or on: region(NAME)")
	}
	return c
}
