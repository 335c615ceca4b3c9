package interrupt

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/trace"
	"raftsim/internal/linux/kernel/netstack"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file has the faults that make a call to a peer fail while its caller keeps running: at once, or by a timeout.

// longOutage exceeds the usual deadlines of a call to a peer.
const longOutage = 12 * time.Second

// prolonged makes an isolation last for [longOutage] or more. A call with a longer deadline does not fail.
func prolonged(f sweepFault) sweepFault {
	crosses := f.fits
	f.fits = func(x *sweepTrial, s *step) bool { return s.message != nil && crosses(x, s) }
	f.follow = func(x *sweepTrial, _ func() bool) {
		x.until(max(longOutage, x.d.Timeouts(4)), func() bool { return false })
	}
	return f
}

// interception holds the packets of one message.
type interception struct {
	*driver.Hold
	from    raftdef.NodeID
	carries func(sim.Message) bool
	// arrived is set once one of them is held. toReceiver and toSender reset its connection, if it has one.
	arrived              bool
	toReceiver, toSender *netstack.Packet
}

// canLose leaves out a link on which the activity holds messages itself.
func canLose(x *sweepTrial, s *step) bool {
	if x.StartsLoneWrite(s.name) {
		return x.firstAcknowledgement(0, x.target) != nil // the messages of the earlier writes were decoded
	}
	return s.message != nil && !x.d.World().Impeded(s.actor, s.message.To)
}

// interceptMessages holds the step's message. At the start of a lone write, it holds each follower's acknowledgement
// instead, so that neither another follower nor a later write can make up for the loss.
func interceptMessages(x *sweepTrial, s *step) {
	if s.message != nil {
		x.intercept("the packets of that message", s.actor, s.message.To,
			func(m *wire.Message) bool { return m == s.message })
		return
	}
	for _, id := range nodeset.Without(x.d.Voters(), x.leader) {
		x.intercept("the packets of the next acknowledgement", id, x.leader,
			func(m *wire.Message) bool { return m == x.firstAcknowledgement(x.hitAt, id) })
	}
}

// firstAcknowledgement returns a node's first reply to entries since a mark, or nil. Its outcome need not be decoded.
func (x *sweepTrial) firstAcknowledgement(from trace.Mark, id raftdef.NodeID) *wire.Message {
	first := x.d.Trace().First(from, func(e *trace.Event) bool {
		return e.Follows(id) && (acknowledgesMore(e) || e.Request != nil && len(e.Request.Entries) > 0)
	})
	if first == nil {
		return nil
	}
	return first.Message
}

func (x *sweepTrial) intercept(what string, from, to raftdef.NodeID, chosen func(*wire.Message) bool) {
	caught := &interception{from: from, carries: func(packet sim.Message) bool {
		return slices.ContainsFunc(x.d.Trace().MessagesIn(from, to, packet), chosen)
	}}
	caught.Hold = x.d.HoldPackets(what, from, to, func(packet sim.Message) bool {
		if !caught.carries(packet) {
			return false
		}
		caught.arrived = true
		if p, ok := packet.(trace.Segment); ok {
			caught.toReceiver, caught.toSender = p.ConnectionResets()
		}
		return true
	})
	x.victim, x.intercepted = to, append(x.intercepted, caught)
}

// loseMessages drops the intercepted messages as they arrive, and lets the activity go on under the same leader.
func loseMessages(x *sweepTrial, done func() bool) {
	pending, arrived := slices.Clone(x.intercepted), func(c *interception) bool { return c.arrived }
	for len(pending) > 0 && x.until(x.d.Timeouts(1), func() bool { return slices.ContainsFunc(pending, arrived) }) {
		i := slices.IndexFunc(pending, arrived)
		pending[i].lose(x.d, x.victim)
		pending = slices.Delete(pending, i, i+1)
	}
	if len(pending) == len(x.intercepted) {
		x.missed("no packet carried the message of the step")
		return
	}
	x.until(x.d.Timeouts(1), done)
}

// lose drops the packets. TCP would retransmit them, so their connection is reset too, as by a proxy or a firewall.
func (c *interception) lose(d *driver.Driver, to raftdef.NodeID) {
	if c.toSender != nil {
		d.World().At(d.World().Now(), func() {
			reset := d.Open("reset", fmt.Sprintf("a connection between %v and %v is reset", c.from, to), c.from, to)
			reset.Effects++
			d.World().Faults().Close(reset)
			d.World().SendAs(c.from, to, c.toReceiver)
			d.World().SendAs(to, c.from, c.toSender)
		})
		d.Wait(d.Moment()) // the message may have further packets
	}
	d.World().At(d.World().Now(), func() { d.World().LoseHeld(c.from, to, c.carries) })
	d.Wait(0)
	d.Release(c.Hold)
}
