package provoke

import (
	"time"

	"raftsim/raft"
	"raftsim/sim"
)

// This file makes a message late although its sender uses one ordered connection. The packets of that connection are
// held until the sender's TCP gives up, which the receiver does not notice. The sender dials again, and the old
// packets arrive after the new ones.

// tcpTimeout exceeds the time for which Linux retransmits a segment.
const tcpTimeout = 16 * time.Minute

// holdPackets holds the matching packets on a link, whether or not they carry Raft's messages.
func holdPackets(d *driver, from, to raft.NodeID, match func(sim.Message) bool) *hold {
	h := &hold{}
	if !d.over {
		h.cuts, d.holds = []sim.CutID{d.world.HoldIf(from, to, match)}, append(d.holds, h)
		d.count("hold")
	}
	return h
}

// holdDuring holds the packets that reach a node from another while wait runs, except those that open a connection.
func holdDuring(d *driver, from, to raft.NodeID, wait func()) *hold {
	held, collecting := map[packetKey]bool{}, true
	h := holdPackets(d, from, to, func(packet sim.Message) bool {
		key, identifiable := keyOf(to, packet)
		if identifiable && collecting && packet.Name() != "SYN" {
			held[key] = true
		}
		return identifiable && held[key]
	})
	wait()
	collecting = false
	return h
}

// breakConnection holds the packets in flight from one node to another, and steps the sender's clock beyond TCP's
// timeout. It returns a function that delivers those packets. The ones that the jump causes cancel the calls, and the
// sender would answer an acknowledgement with a reset, so both kinds stay held.
func breakConnection(d *driver, from, to raft.NodeID) (deliver func()) {
	d.note("the packets from %v to %v are held until their connection times out", from, to)
	inFlight := holdDuring(d, from, to, func() { d.wait(d.moment()) })
	holdDuring(d, from, to, func() {
		jumpClock(d, from, tcpTimeout)
		d.wait(d.Play.Scenario.Network.Latency.Max)
	})
	return func() {
		holdPackets(d, to, from, func(sim.Message) bool { return true })
		d.release(inFlight)
	}
}
