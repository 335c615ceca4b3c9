package serverfile

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strconv"

	"raftsim/internal/linux/kernel"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// GatewayName resolves to the address at which hosts publish their ports, as with Docker.
const GatewayName = "host.docker.internal"

// Placement is one host of a cluster, with its name and addresses.
type Placement struct {
	// Host has the node's overrides applied. Nodes without overrides share it.
	*Host
	// Node is [raftdef.None] for a host that is no node.
	Node raftdef.NodeID
	// Key is the host's key in hosts or services. It is empty for a node's main host.
	Key string
	// Name is the value of service. The default is n1 for a main host, n1-KEY for a further one, and else the key.
	Name string
	// Addr is the source address of the host's packets. It also receives those for ExtraAddrs.
	Addr       netip.Addr
	ExtraAddrs []netip.Addr
	// SecondAddr is the address after a move, if the host can have one. Original is set by [Placement.Moved].
	SecondAddr netip.Addr
	Original   *Placement
}

// IsMain reports whether the host is the main host of a node.
func (p *Placement) IsMain() bool { return p.Node != raftdef.None && p.Key == "" }

// Identity returns the placeholders that do not depend on the scenario.
func (p *Placement) Identity() Vars {
	vars := Vars{"name": p.Name, "service": p.Name, "ip": p.Addr.String(), "dir": kernel.DataDir, "here": p.here()}
	if p.Node != raftdef.None {
		vars["name"], vars["id"] = p.Node.String(), strconv.Itoa(int(p.Node))
	}
	if p.Port != nil {
		vars["port"] = p.Port.Expand(vars)
	}
	return vars
}

// Names returns the names that resolve to this host alone, starting with its own host name.
func (p *Placement) Names() []string {
	names := ExpandAll(p.Hostnames, p.Identity())
	if !slices.Contains(names, p.Name) {
		names = append(names, p.Name)
	}
	return names
}

// Layout assigns a name and an address to every host that a cluster can have. Neither depends on the cluster's size.
type Layout struct {
	// Subnet contains the addresses that the file does not fix, and Gateway.
	Subnet  netip.Prefix
	Gateway netip.Addr
	// Services holds the hosts that are no node, sorted by key.
	Services []*Placement

	nodes  [][]*Placement
	byAddr map[netip.Addr]*Placement
	byName map[string]*Placement
	// spare is where the search for a free address starts.
	spare netip.Addr
}

// MaxNodes returns the number of nodes that have hosts.
func (l *Layout) MaxNodes() int { return len(l.nodes) }

// Hosts returns the hosts of a node, the main one first, or nil if the node is beyond [Layout.MaxNodes].
func (l *Layout) Hosts(id raftdef.NodeID) []*Placement {
	if id == raftdef.None || int(id) > len(l.nodes) {
		return nil
	}
	return l.nodes[id-1]
}

// Main returns the main host of a node up to [Layout.MaxNodes].
func (l *Layout) Main(id raftdef.NodeID) *Placement { return l.nodes[id-1][0] }

// All returns the hosts of the first nodes, and then the services.
func (l *Layout) All(nodes int) []*Placement {
	return append(slices.Concat(l.nodes[:min(nodes, len(l.nodes))]...), l.Services...)
}

// At returns the host with an address, or nil.
func (l *Layout) At(addr netip.Addr) *Placement { return l.byAddr[addr] }

// NodeAt returns the node to which an address belongs, or [raftdef.None].
func (l *Layout) NodeAt(addr netip.Addr) raftdef.NodeID {
	if p := l.byAddr[addr]; p != nil {
		return p.Node
	}
	return raftdef.None
}

// Named returns the host with a service name, host name or node name, or nil.
func (l *Layout) Named(name string) *Placement { return l.byName[name] }

// Dependency returns the host that a key of depends_on means: another host of the same node, or any host by name.
func (l *Layout) Dependency(of *Placement, key string) *Placement {
	for _, p := range l.Hosts(of.Node) {
		if p.Key == key || p.IsMain() && key == mainKey {
			return p
		}
	}
	return l.Named(key)
}

// mainKey lets a further host depend on the main host of its node.
const mainKey = "main"

// Descriptions returns one host for each distinct description, starting with the main host of n1.
func (l *Layout) Descriptions() []*Placement {
	var distinct []*Placement
	for _, p := range l.All(len(l.nodes)) {
		if !slices.ContainsFunc(distinct, func(q *Placement) bool { return q.Host == p.Host }) {
			distinct = append(distinct, p)
		}
	}
	return distinct
}

// place applies the overrides, and names the hosts. It assigns no addresses.
func (f *File) place() *Layout {
	l := &Layout{byAddr: map[netip.Addr]*Placement{}, byName: map[string]*Placement{}}
	common := map[string]*Host{"": merged(&f.Host, nil)}
	for _, key := range slices.Sorted(maps.Keys(f.Hosts)) {
		common[key] = merged(f.Hosts[key], nil)
	}
	for id := raftdef.NodeID(1); int(id) <= min(cmp.Or(f.Size, sim.MaxNodes), sim.MaxNodes); id++ {
		hosts := maps.Clone(common)
		if o := f.Nodes[id.String()]; o != nil {
			hosts[""] = merged(&f.Host, &o.Host)
			for _, key := range slices.Sorted(maps.Keys(o.Hosts)) {
				hosts[key] = merged(f.Hosts[key], o.Hosts[key])
			}
		}
		var placed []*Placement
		for _, key := range slices.Sorted(maps.Keys(hosts)) {
			placed = append(placed, newPlacement(hosts[key], id, key))
		}
		l.nodes = append(l.nodes, placed)
	}
	for _, key := range slices.Sorted(maps.Keys(f.Services)) {
		l.Services = append(l.Services, newPlacement(merged(f.Services[key], nil), raftdef.None, key))
	}
	return l
}

func newPlacement(h *Host, id raftdef.NodeID, key string) *Placement {
	p := &Placement{Host: h, Node: id, Key: key, Name: key}
	if p.IsMain() {
		p.Name = id.String()
	} else if id != raftdef.None {
		p.Name = id.String() + "-" + key
	}
	if h.Service != nil {
		p.Name = h.Service.Expand(p.Identity())
	}
	return p
}
