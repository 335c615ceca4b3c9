package netstack

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"syscall"
)

const maxDatagram, dnsPort = 65507, 53

// SendTo sends a datagram. An invalid address selects the connected peer.
func (s *Socket) SendTo(data []byte, to netip.AddrPort) error {
	switch to = cmp.Or(to, s.remote); {
	case !to.IsValid():
		return syscall.EDESTADDRREQ
	case len(data) > maxDatagram:
		return syscall.EMSGSIZE
	case s.err != nil:
		return s.TakeError()
	}
	f, err := s.route(to)
	if err == nil {
		p := &Packet{From: f.local, To: f.remote, Data: slices.Clone(data), flags: flagUDP}
		if tap, ok := s.stack.tap.(DatagramTap); ok && !s.stack.IsLocal(p.To.Addr()) {
			p.note = tap.SentDatagram(p)
		}
		s.stack.env.Send(p)
	}
	return err
}

// ReceiveFrom returns the next datagram, and removes it unless peek is set.
func (s *Socket) ReceiveFrom(peek bool) (*Packet, error) {
	if s.err != nil || len(s.datagrams) == 0 {
		return nil, cmp.Or[error](s.TakeError(), syscall.EAGAIN)
	}
	p := s.datagrams[0]
	if !peek {
		s.datagrams = s.datagrams[1:]
		s.datagramBytes -= p.Size()
	}
	return p, nil
}

// Disconnect removes a UDP socket's peer, and the source address that was chosen for it.
func (s *Socket) Disconnect() { s.state, s.flow = idle, flow{local: s.boundTo} }

// AwaitsDatagrams reports whether a UDP socket accepts datagrams from any sender.
func (n *Stack) AwaitsDatagrams() bool {
	return slices.ContainsFunc(slices.Sorted(maps.Keys(n.bound)), func(port uint16) bool {
		return slices.ContainsFunc(n.bound[port], func(s *Socket) bool { return s.udp && !s.Connected() })
	})
}

// deliverDatagram treats a reset as ICMP's "port unreachable".
func (n *Stack) deliverDatagram(p *Packet) {
	switch s := n.receiver(flow{p.To, p.From}, true); {
	case s == nil && !p.has(flagRST) && p.To == netip.AddrPortFrom(loopback, dnsPort):
		if reply := n.env.Resolve(p.Data); reply != nil {
			n.env.Send(&Packet{From: p.To, To: p.From, Data: reply, flags: flagUDP})
		}
	case s == nil:
		n.refuse(p)
	case p.has(flagRST) && s.Connected():
		s.err = syscall.ECONNREFUSED
		s.notify(Readable | Writable)
	case !p.has(flagRST) && s.datagramBytes < cmp.Or(s.options.ReceiveBuffer, BufferSize):
		s.datagrams = append(s.datagrams, p)
		s.datagramBytes += p.Size()
		if tap, ok := n.tap.(DatagramTap); ok && p.note != nil {
			tap.DeliveredDatagram(p.note)
		}
		s.notify(Readable)
	}
}
