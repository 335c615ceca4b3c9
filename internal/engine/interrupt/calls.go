package interrupt

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/trace"
	"raftsim/internal/linux/kernel/netstack"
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
	carries func(sim.Message) bool
	// arrived is set once one of them is held. toReceiver and toSender reset its connection, if it has one.
	arrived              bool
	toReceiver, toSender *netstack.Packet
}

// canLose leaves out a link on which the activity holds messages itself.
func canLose(x *sweepTrial, s *step) bool {
	return s.message != nil && !x.d.World().Impeded(s.actor, s.message.To)
}

func interceptMessage(x *sweepTrial, s *step) {
	from, to := s.actor, s.message.To
	caught := &interception{carries: func(packet sim.Message) bool {
		return slices.Contains(x.d.Trace().MessagesIn(from, to, packet), s.message)
	}}
	caught.Hold = x.d.HoldPackets("the packets of that message", from, to, func(packet sim.Message) bool {
		if !caught.carries(packet) {
			return false
		}
		caught.arrived = true
		if p, ok := packet.(trace.Segment); ok {
			caught.toReceiver, caught.toSender = p.ConnectionResets()
		}
		return true
	})
	x.victim, x.intercepted = to, caught
}

// loseMessage drops the intercepted packets, and lets the activity go on under the same leader. TCP would retransmit
// them, so their connection is reset too, as by a proxy or a firewall.
func loseMessage(x *sweepTrial, done func() bool) {
	d, caught, from, to := x.d, x.intercepted, x.hit.actor, x.victim
	if !x.until(d.Timeouts(1), func() bool { return caught.arrived }) {
		x.missed("no packet carried the message of the step")
		return
	}
	if caught.toSender != nil {
		d.World().At(d.World().Now(), func() {
			reset := d.Open("reset", fmt.Sprintf("a connection between %v and %v is reset", from, to), from, to)
			reset.Effects++
			d.World().Faults().Close(reset)
			d.World().SendAs(from, to, caught.toReceiver)
			d.World().SendAs(to, from, caught.toSender)
		})
		d.Wait(d.Moment()) // the message may have further packets
	}
	d.World().At(d.World().Now(), func() { d.World().LoseHeld(from, to, caught.carries) })
	d.Wait(0)
	d.Release(caught.Hold)
	x.until(d.Timeouts(1), done)
}
