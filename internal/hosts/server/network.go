package server

import (
	"maps"
	"net/netip"
	"slices"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
)

// placements returns the hosts that the run has, whether or not they are up.
func (h *host) placements() []*serverfile.Placement {
	return h.file.Layout.All(h.env.World().Nodes())
}

// configureNetwork gives the kernel its addresses, and the names of all hosts.
func (h *host) configureNetwork(c *kernel.Config) {
	layout := h.file.Layout
	c.Name, c.Addr, c.ExtraAddrs = h.spec.Names()[0], h.spec.Addr, h.spec.ExtraAddrs
	if layout.Subnet.Contains(c.Addr) {
		c.PrefixBits = layout.Subnet.Bits()
	}
	c.Hosts, c.Aliases = map[string]netip.Addr{}, map[string][]netip.Addr{}
	for _, p := range h.placements() {
		if p.IsMain() {
			c.Hosts[p.Node.String()] = layout.Named(p.Node.String()).Addr
			p = h.cluster.placement(layout, p.Node)
		}
		for _, name := range p.Names() {
			c.Hosts[name] = p.Addr
		}
		for _, name := range serverfile.ExpandAll(p.Aliases, p.Identity()) {
			c.Aliases[name] = append(c.Aliases[name], p.Addr)
		}
		if p.Ports != nil {
			c.Hosts[serverfile.GatewayName] = layout.Gateway
		}
	}
	for _, name := range slices.Sorted(maps.Keys(h.spec.ExtraHosts)) {
		c.Hosts[name], _ = layout.ExtraHost(h.spec, name)
	}
	c.Redirect = h.redirect
	if h.file.SharesLocalhost() {
		c.Forward = h.listener
	}
	h.names = maps.Clone(c.Hosts)
	h.names["localhost"] = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	for _, name := range slices.Sorted(maps.Keys(c.Aliases)) {
		if !h.names[name].IsValid() {
			h.names[name] = c.Aliases[name][0]
		}
	}
}

// redirect leads a port of the gateway to the host that publishes it.
func (h *host) redirect(to netip.AddrPort) netip.AddrPort {
	if to.Addr() != h.file.Layout.Gateway {
		return to
	}
	for _, p := range h.placements() {
		if port, ok := p.Published(to.Port()); ok {
			return netip.AddrPortFrom(p.Addr, port)
		}
	}
	if addr, ok := h.listener(to.Port()); ok && h.file.SharesLocalhost() {
		return netip.AddrPortFrom(addr, to.Port())
	}
	return to
}

// listener returns the host that a port of localhost leads to. A host that is down keeps the ports at which it has been
// reached, so that connections to it behave as they do for any other address.
func (h *host) listener(port uint16) (netip.Addr, bool) {
	c := h.cluster
	for _, p := range h.placements() {
		if other := c.record(p).host; other != nil && other.up() && slices.Contains(other.machine.Kernel.Listening(), port) {
			c.listeners[port] = p.Addr
			break
		}
	}
	addr, ok := c.listeners[port]
	return addr, ok
}

// up reports whether this boot of the host is still running.
func (h *host) up() bool { return h.node == nil || !h.node.down }
