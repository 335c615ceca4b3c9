package native

import (
	"net/netip"
	"slices"

	"raftsim/internal/linux/kernel"
	"raftsim/raft/raftdef"
)

// maxUnreachable bounds [Host.Unreachable].
const maxUnreachable = 16

// NewService returns a host that is no node, which [Host.PowerOn] completes. It belongs to the same simulation as h,
// but no fault affects it, and it lasts until the simulation ends. Its packets travel over the clients' links.
func (h *Host) NewService(name string) *Host {
	s := h.simulation
	service := &Host{Name: name, simulation: s, number: len(s.services)}
	service.Env = h.Env.Outsider(service.number).(Env)
	(&group{env: service.Env}).add(service)
	s.services = append(s.services, service)
	return service
}

// IsService reports whether the host belongs to no node.
func (h *Host) IsService() bool { return h.ID == raftdef.None }

// ServiceRequests counts the packets with data that the services of the simulation have sent to its nodes.
func (h *Host) ServiceRequests() int64 { return h.simulation.serviceRequests }

// Unreachable lists the first addresses that the host has sent to, although no host of the simulation has them.
func (h *Host) Unreachable() []netip.AddrPort { return slices.Clone(h.unreachable) }

// NodeAt is the inverse of [Addr]. It returns [raftdef.None] for any other address.
func NodeAt(addr netip.Addr) raftdef.NodeID {
	if id := raftdef.NodeID(addr.As16()[15]); addr == Addr(id) {
		return id
	}
	return raftdef.None
}

// locate returns the node that has an address, or [raftdef.None].
func (h *Host) locate(addr netip.Addr) raftdef.NodeID {
	locate := h.Locate
	if locate == nil {
		locate = NodeAt
	}
	if id := locate(addr); int(id) <= h.Env.World().Nodes() {
		return id
	}
	return raftdef.None
}

// lossy reports whether the link to an address loses packets, whatever their size and messages.
func (h *Host) lossy(addr netip.Addr) bool {
	w, to := h.Env.World(), h.locate(addr)
	if h.IsService() || to == raftdef.None {
		return w.ClientLink().Loss > 0
	}
	return w.Link(h.ID, to).Loss > 0
}

// send routes a packet for another host.
func (h *Host) send(p *kernel.Packet) {
	switch to := h.locate(p.To.Addr()); {
	case to == raftdef.None:
		h.sendToService(p)
	case to == h.ID:
		h.group.post(p)
	case h.IsService():
		h.carry(p, h.number, to, func() *Host { return h.simulation.hosts[to] })
	case h.Label != nil:
		h.Env.Send(to, h.Label(p))
	default:
		h.Env.Send(to, p)
	}
}

func (h *Host) sendToService(p *kernel.Packet) {
	for _, service := range h.simulation.services {
		if !slices.Contains(service.addrs, p.To.Addr()) {
			continue
		}
		number := service.number
		if h.IsService() {
			number = h.number
		}
		h.carry(p, number, raftdef.None, func() *Host { return service })
		return
	}
	if len(h.unreachable) < maxUnreachable && !slices.Contains(h.unreachable, p.To) {
		h.unreachable = append(h.unreachable, p.To)
	}
}

// carry sends a packet over a link of the numbered service. receiver returns the latest boot of the destination.
func (h *Host) carry(p *kernel.Packet, number int, to raftdef.NodeID, receiver func() *Host) {
	h.Env.SendOutside(number, h.ID, to, p.Size(), func() {
		switch r := receiver(); {
		case r == nil || r.closed:
		case r.IsService():
			r.group.deliver(p)
		default:
			if len(p.Data) > 0 { // most likely a request, which accounts for the work that follows
				h.simulation.serviceRequests++
				r.Kernel.CreditRequest()
			}
			r.group.post(p)
		}
	})
}
