package provoke

import (
	"slices"
	"time"

	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/sim"
)

// This file makes a message late although its sender uses one ordered connection. The packets of that connection are
// held until the sender's TCP gives up, which the receiver does not notice. The sender dials again, and the first of
// the old packets arrives after the new ones.

// tcpTimeout exceeds the time for which Linux retransmits a segment.
const tcpTimeout = 16 * time.Minute

// brokenConnection holds the packets that a node sent on a connection before it gave that up.
type brokenConnection struct {
	from, to raft.NodeID
	hold     *hold
	// packets lists them in the order of their arrival.
	packets []sim.Message
}

// holdPackets holds the matching packets on a link, whether or not they carry Raft's messages.
func holdPackets(d *driver, from, to raft.NodeID, match func(sim.Message) bool) *hold {
	h := &hold{}
	if !d.over {
		h.cuts, d.holds = []sim.CutID{d.world.HoldIf(from, to, match)}, append(d.holds, h)
		d.count("hold")
	}
	return h
}

// breakConnection holds the packets from one node to another, and steps the sender's clock beyond TCP's patience.
func breakConnection(d *driver, from, to raft.NodeID) *brokenConnection {
	c, collecting := &brokenConnection{from: from, to: to}, true
	d.note("the packets from %v to %v are held until their connection times out", from, to)
	c.hold = holdPackets(d, from, to, func(packet sim.Message) bool {
		if _, identifiable := keyOf(to, packet); !identifiable {
			return false
		}
		if collecting && packet.Name() != "SYN" && !slices.Contains(c.packets, packet) {
			c.packets = append(c.packets, packet)
		}
		return slices.Contains(c.packets, packet)
	})
	d.wait(d.moment())
	jumpClock(d, from, tcpTimeout)
	d.wait(d.Play.Scenario.Network.Latency.Max)
	collecting = false
	return c
}

// deliverUpTo releases the old packets up to the first that carries a message. The later ones may cancel its call, and
// the sender would answer an acknowledgement with a reset, so both stay held.
func (c *brokenConnection) deliverUpTo(d *driver, m *wire.Message) {
	last := slices.IndexFunc(c.packets, func(packet sim.Message) bool {
		return slices.Contains(d.trace.messagesIn(c.from, c.to, packet), m)
	})
	holdPackets(d, c.from, c.to, func(packet sim.Message) bool {
		_, identifiable := keyOf(c.to, packet)
		return identifiable && slices.Contains(c.packets[last+1:], packet)
	})
	holdPackets(d, c.to, c.from, func(packet sim.Message) bool { return packet.Name() != "SYN" })
	d.release(c.hold)
}
