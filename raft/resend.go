package raft

import "raftsim/raft/tracker"

// An unanswered probe or snapshot chunk may be lost, or still queued on a slow link, where copies would delay the
// follower further. Heartbeats queue behind the data, so only the reply to a later heartbeat shows a loss.

const (
	// cheapResend is the number of bytes up to which a catch-up repeats data without evidence of a loss.
	cheapResend = 8 << 10
	// maxProbeLosses is the number of lost probes after which the probe replaces the heartbeats again. Otherwise a
	// leader whose links drop only large messages would prevent elections, and never commit.
	maxProbeLosses = 3
)

// delivery tracks the data of one catch-up: a series of probes, or a snapshot transfer.
type delivery struct {
	// spent is the number of bytes counted against cheapResend.
	spent int
	// asked is the first round whose heartbeats follow the data, or 0 if none has started.
	asked uint64
	// last is the last entry of the newest probe.
	last Index
	// offset is the number of snapshot bytes that were sent before round asked.
	offset uint64
	// losses counts the probes that are known to be lost.
	losses int
}

// probed records a probe of the given size in bytes.
func (d *delivery) probed(last Index, size int) {
	d.last, d.asked = last, 0
	d.spent += size
}

// awaitsProbe reports whether the leader repeats its probe only after a loss. Meanwhile, heartbeats ask for the probe's
// last entry.
func (p *peer) awaitsProbe() bool {
	return p.State == tracker.Probe && p.delivery.spent > cheapResend && p.delivery.losses < maxProbeLosses
}

// resend decides at a heartbeat whether to send a follower's unacknowledged data again.
func (c *Core) resend(p *peer) {
	switch {
	case p.State == tracker.Install:
		c.resendChunks(p)
	case !p.awaitsProbe():
		p.Unblock()
	case p.delivery.asked == 0:
		c.askDelivery(p)
	}
}

// askDelivery starts a round, whose replies show whether the data sent so far has arrived.
func (c *Core) askDelivery(p *peer) {
	c.nextRound(c.now)
	p.delivery.asked, p.delivery.offset = c.reads.round, p.Shipment.Sent
}

// resendChunks rewinds a snapshot transfer that has lost a chunk, or that has stopped and is cheap to repeat.
func (c *Core) resendChunks(p *peer) {
	d, s := &p.delivery, &p.Shipment
	switch inFlight := int(s.Sent - s.Acked); {
	case inFlight == 0 || d.spent+inFlight <= cheapResend:
		s.Resend(uint64(len(p.snapshot.Data)))
		if s.Sent == s.Acked {
			d.spent += inFlight
		}
		d.asked, c.due = 0, true
	case d.asked == 0 || s.Acked >= d.offset:
		c.askDelivery(p)
	case p.Round >= d.asked:
		s.Rewind()
		d.asked, c.due = 0, true
	}
}

// lostProbe reports whether a rejection answers a heartbeat that followed the probe in flight.
func (p *peer) lostProbe(r *AppendReply) bool {
	return p.awaitsProbe() && p.delivery.asked != 0 && r.Round >= p.delivery.asked
}

// probeAgain allows another probe after a loss. The logs can match at most up to next-1.
func (p *peer) probeAgain(next Index) {
	p.delivery.asked = 0
	p.delivery.losses++
	p.Next = max(p.Match+1, min(p.Next, next))
	p.Unblock()
}
