package rules

import (
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file makes a message late although its sender uses one ordered connection. The packets of that connection are
// held until the sender's TCP gives up, which the receiver does not notice. The sender dials again, and the old
// packets arrive after the new ones.

// tcpTimeout exceeds the time for which Linux retransmits a segment.
const tcpTimeout = 16 * time.Minute

// holdDuring holds the packets that reach a node from another while wait runs, except those that open a connection.
func holdDuring(d *situation.Tester, what string, from, to raftdef.NodeID, wait func()) *driver.Hold {
	held, collecting := map[trace.PacketKey]bool{}, true
	h := d.HoldPackets(what, from, to, func(packet sim.Message) bool {
		key, identifiable := trace.KeyOf(to, packet)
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
func breakConnection(d *situation.Tester, from, to raftdef.NodeID) (deliver func()) {
	inFlight := holdDuring(d, "the packets in flight", from, to, func() { d.Wait(d.Moment()) })
	holdDuring(d, "the packets that end their connection", from, to, func() {
		d.JumpClock(from, tcpTimeout)
		d.Wait(d.Play.Scenario.Network.Latency.Max)
	})
	return func() {
		d.HoldPackets("all packets", to, from, nil)
		d.Release(inFlight)
	}
}
