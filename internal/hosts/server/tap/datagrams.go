package tap

import (
	"errors"
	"net/netip"
	"slices"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/wire"
	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/mapping"
	"raftsim/raft/raftdef"
)

// firstEphemeralPort is the lowest port that Linux gives to a socket that is not bound.
const firstEphemeralPort = 32768

// SentDatagram implements [netstack.DatagramTap]. The note is the list of Raft's messages in the datagram.
func (d *Decoder) SentDatagram(p *kernel.Packet) any {
	d.retryWaiting()
	link := mapping.Link{From: d.config.Layout.NodeAt(p.From.Addr()), To: d.config.Layout.NodeAt(p.To.Addr())}
	if d.off || link.From == link.To || link.To == raftdef.None {
		return nil
	}
	d.lastID++
	served := p.To
	if served.Port() >= firstEphemeralPort && p.From.Port() < firstEphemeralPort { // a reply to a temporary socket
		served = p.From
	}
	link.Conn, link.Port = d.lastID, served.Port()
	if d.OnOpen != nil {
		d.OnOpen(link.From, link.To, netip.AddrPort{})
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
			if d.OnMessage != nil {
				d.OnMessage(m, d.config.Layout.NodeAt(served.Addr()), link.Port)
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
func (d *Decoder) DeliveredDatagram(note any) {
	if messages, ok := note.([]*wire.Message); ok && !d.off {
		for _, m := range messages {
			d.delivered(m)
			d.paths.heard(m)
		}
	}
}
