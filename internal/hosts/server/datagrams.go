package server

import (
	"errors"
	"net/netip"
	"slices"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/wire"
	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/mapping"
	"raftsim/raft"
)

// firstEphemeralPort is the lowest port that Linux gives to a socket that is not bound.
const firstEphemeralPort = 32768

// SentDatagram implements [netstack.DatagramTap]. The note is the list of Raft's messages in the datagram.
func (d *decoder) SentDatagram(p *kernel.Packet) any {
	d.retryWaiting()
	link := mapping.Link{From: d.layout.NodeAt(p.From.Addr()), To: d.layout.NodeAt(p.To.Addr())}
	if d.off || link.From == link.To || link.To == raft.None {
		return nil
	}
	d.lastID++
	served := p.To
	if served.Port() >= firstEphemeralPort && p.From.Port() < firstEphemeralPort { // a reply to a temporary socket
		served = p.From
	}
	link.Conn, link.Port = d.lastID, served.Port()
	if d.opened != nil {
		d.opened(link.From, link.To, netip.AddrPort{})
	}
	records, err := framing.Datagram(p.Data)
	// Gossip and discovery use datagrams too. Broken JSON may have been a Raft message only where those go.
	if err != nil && !errors.Is(err, framing.ErrUnknownProtocol) && slices.Contains(d.datagramPorts, p.To.Port()) {
		d.turnOff(link, err)
	}
	var all []*wire.Message
	for i := range records {
		messages, err := d.mapper.Map(link, &records[i])
		if err != nil {
			d.turnOff(link, err)
			return nil
		}
		for _, m := range messages {
			if d.counted != nil {
				d.counted(m, d.layout.NodeAt(served.Addr()), link.Port)
			}
			d.sent(m)
			if !m.Kind.IsReply() && !slices.Contains(d.datagramPorts, p.To.Port()) {
				d.datagramPorts = append(d.datagramPorts, p.To.Port())
			}
		}
		all = append(all, messages...)
	}
	if all == nil {
		return nil
	}
	return all
}

// DeliveredDatagram implements [netstack.DatagramTap].
func (d *decoder) DeliveredDatagram(note any) {
	if messages, ok := note.([]*wire.Message); ok && !d.off {
		for _, m := range messages {
			d.delivered(m)
		}
	}
}

// serves reports whether one of the node's hosts listens on a TCP port, or awaits datagrams.
func (n *node) serves() bool {
	return len(n.listening()) > 0 ||
		slices.ContainsFunc(n.hosts, func(h *host) bool { return h.machine.Kernel.AwaitsDatagrams() })
}
