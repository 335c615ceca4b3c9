package serverfile

import (
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"raftsim/raft/raftdef"
)

// loopbackSubnet is the default. Programs accept its addresses for clusters without TLS, and n1 has 127.0.1.1 in it.
func loopbackSubnet() netip.Prefix { return netip.MustParsePrefix("127.0.0.0/8") }

// containerSubnet is the first that Docker gives to a compose project.
func containerSubnet() netip.Prefix { return netip.MustParsePrefix("172.18.0.0/16") }

// needsOrdinaryAddress reports whether a host's programs expect to be in a container.
func (h *Host) needsOrdinaryAddress() bool { return h.Ports != nil || h.Image != nil }

// subnet returns the range of the addresses that the file does not fix.
func (v validator) subnet(l *Layout) netip.Prefix {
	if text := v.file.Subnet; text.Line > 0 {
		prefix, err := netip.ParsePrefix(text.Text)
		if err != nil || !usable(prefix.Addr()) || prefix.Addr().IsLoopback() || prefix.Bits() < 8 || prefix.Bits() > 29 {
			v.errorf(text.Position, "expected an IPv4 subnet of 8 to 29 bits outside 127.0.0.0/8, such as 10.5.0.0/24")
			return containerSubnet()
		}
		return prefix.Masked()
	}
	subnet := loopbackSubnet()
	for _, p := range l.All(l.MaxNodes()) {
		if p.Addr.IsValid() && !p.Addr.IsLoopback() {
			return netip.PrefixFrom(p.Addr, 16).Masked()
		}
		if p.needsOrdinaryAddress() {
			subnet = containerSubnet()
		}
	}
	return subnet
}

func usable(addr netip.Addr) bool {
	return addr.Is4() && (addr.IsGlobalUnicast() || addr.IsLoopback() && addr != netip.AddrFrom4([4]byte{127, 0, 0, 1}))
}

// assignAddresses gives each host an address. A node beyond the required ones for which the file's templates or subnet
// have none is dropped from the layout, with all later ones.
func (v validator) assignAddresses(l *Layout) {
	required := v.file.requiredNodes()
	for _, p := range slices.Concat(l.Services, slices.Concat(l.nodes...)) {
		if int(p.Node) > len(l.nodes) {
			break
		}
		if t, problem := l.fix(p); problem != "" && int(p.Node) > required {
			l.truncate(int(p.Node) - 1)
		} else if problem != "" {
			v.errorf(t.Position, "ip: %s", problem)
			return
		}
	}
	l.Subnet = v.subnet(l)
	l.Gateway = l.Subnet.Addr().Next()
	l.spare = l.Gateway
	if l.Subnet == loopbackSubnet() {
		l.spare = netip.AddrFrom4([4]byte{127, 0, 2, 1})
		l.Gateway = netip.AddrFrom4([4]byte{127, 0, 0, 2})
	}
	for l.byAddr[l.Gateway] != nil {
		l.Gateway = l.Gateway.Next()
	}
	// Services come before the optional nodes, which could use up the subnet.
	for _, p := range slices.Concat(l.All(required), slices.Concat(l.nodes...)) {
		if p.Addr.IsValid() || int(p.Node) > len(l.nodes) || l.allocate(p) {
			continue
		}
		if int(p.Node) <= required {
			v.errorf(v.file.Subnet.Position, "the subnet %v has no address left for %s", l.Subnet, p.Name)
			return
		}
		l.truncate(int(p.Node) - 1)
	}
}

// fix gives a host the addresses that the file names. Otherwise it returns the template and the reason.
func (l *Layout) fix(p *Placement) (Template, string) {
	for i, t := range p.IP {
		text := t.Expand(p.Identity())
		addr, err := netip.ParseAddr(text)
		if err != nil || !usable(addr) {
			return t, strconv.Quote(text) + " is no IPv4 address that a host can have, such as 10.5.0.11"
		}
		if other := l.byAddr[addr]; other != nil {
			return t, other.Name + " and " + p.Name + " both have " + text + `; use {id}, as in "10.5.0.{id+10}"`
		}
		if l.byAddr[addr] = p; i == 0 {
			p.Addr = addr
		} else {
			p.ExtraAddrs = append(p.ExtraAddrs, addr)
		}
	}
	return Template{}, ""
}

// allocate gives a host a free address, and reports whether there was one.
func (l *Layout) allocate(p *Placement) (ok bool) {
	p.Addr = netip.AddrFrom4([4]byte{127, 0, 1, byte(p.Node)})
	if !p.IsMain() || l.Subnet != loopbackSubnet() || l.byAddr[p.Addr] != nil {
		if p.Addr, ok = l.spareAddr(); !ok {
			return false
		}
		l.spare = p.Addr
	}
	l.byAddr[p.Addr] = p
	return true
}

// spareAddr returns the next address that no host has, and reports whether there is one.
func (l *Layout) spareAddr() (netip.Addr, bool) {
	for addr := l.spare; l.Subnet.Contains(addr.Next()); addr = addr.Next() { // the last address is for broadcasts
		if l.byAddr[addr] == nil && addr != l.Gateway {
			return addr, true
		}
	}
	return netip.Addr{}, false
}

// truncate keeps only the first nodes.
func (l *Layout) truncate(nodes int) {
	l.nodes = l.nodes[:nodes]
	// determinism: the predicate has no state
	maps.DeleteFunc(l.byAddr, func(_ netip.Addr, p *Placement) bool { return p.Node > raftdef.NodeID(nodes) })
}

// hostGateway is the value in extra_hosts that stands for [Layout.Gateway].
const hostGateway = "host-gateway"

// ExtraHost returns the address that an entry of a host's extra_hosts names, and reports whether it is valid.
func (l *Layout) ExtraHost(p *Placement, name string) (netip.Addr, bool) {
	t := p.ExtraHosts[name]
	text := t.Expand(p.Identity())
	if text == hostGateway {
		return l.Gateway, true
	}
	addr, err := netip.ParseAddr(text)
	return addr, err == nil
}

// Published returns the port of the host to which a port of the gateway leads.
func (p *Placement) Published(outer uint16) (inner uint16, ok bool) {
	for _, text := range ExpandAll(p.Ports, p.Identity()) {
		if from, to, ok := parsePorts(text); ok && from == outer {
			return to, true
		}
	}
	return 0, false
}

func parsePorts(text string) (outer, inner uint16, ok bool) {
	left, right, _ := strings.Cut(text, ":")
	from, errFrom := strconv.ParseUint(left, 10, 16)
	to, errTo := strconv.ParseUint(right, 10, 16)
	return uint16(from), uint16(to), errFrom == nil && errTo == nil && from > 0 && to > 0
}
