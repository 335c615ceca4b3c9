package interrupt

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/trace"
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file delays the messages with which a follower serves a client: a ReadIndex or a forwarded request, and its
// reply. They are not decoded, so a fault delays all packets of their link for a moment.

// onPacket makes steps of the first such packet in each direction, while a client waits at the target.
func (r *stepRecorder) onPacket(from, to raftdef.NodeID, packet sim.Message) {
	x := r.x
	if x.relayed == nil || x.relayed.Done || !x.d.ReadsMessages() || !x.d.Trace().Relays(from, to, packet) {
		return
	}
	asked, answered := r.counts[interruption.RelayedRequest] > 0, r.counts[interruption.RelayedReply] > 0
	switch {
	case from == x.target && to == x.leader && !asked:
		if p, ok := packet.(trace.Segment); ok {
			r.relayEnds = p.Ends()
		}
		r.reach(&step{name: interruption.RelayedRequest, actor: from, relayTo: to})
	case from == x.leader && to == x.target && asked && !answered:
		r.reach(&step{name: interruption.RelayedReply, actor: from, relayTo: to})
	}
}

// packetBatch holds the packets that arrive on a link until it is closed.
type packetBatch struct {
	*driver.Hold
	packets map[trace.PacketKey]bool
	closed  bool
}

// collect starts a batch. It leaves out the packets of some earlier ones.
func collect(d *driver.Driver, from, to raftdef.NodeID, earlier ...*packetBatch) *packetBatch {
	b := &packetBatch{packets: map[trace.PacketKey]bool{}}
	b.Hold = d.HoldPackets("the next packets", from, to, func(packet sim.Message) bool {
		key, ok := trace.KeyOf(to, packet)
		for _, other := range earlier {
			ok = ok && !other.packets[key]
		}
		if ok && !b.closed {
			b.packets[key] = true
		}
		return ok && b.packets[key]
	})
	return b
}

func (b *packetBatch) deliver(d *driver.Driver) {
	d.Release(b.Hold)
	d.Wait(0)
	clear(b.packets) // packets are reused
}

func delayRelay(x *sweepTrial, s *step) {
	x.victim, x.delayed = x.target, collect(x.d, s.actor, s.relayTo)
}

// restartBeforeReply makes the target forget its request. A reply is lost with its connection, but a delayed request
// may be answered on the next one.
func restartBeforeReply(x *sweepTrial, done func() bool) {
	d := x.d
	d.Wait(d.Moment())
	x.delayed.closed = true
	if x.hit.actor == x.target { // a reset must not overtake the request
		d.HoldPackets("resets of that connection", x.target, x.leader, func(packet sim.Message) bool {
			p, ok := packet.(trace.Segment)
			return ok && p.Resets(x.steps.relayEnds)
		})
	}
	d.Crash(x.target)
	d.Restart(x.target)
	d.Until(d.Timeouts(3)+d.BootTime(), x.followedSince(x.target))
	overtakeReply(x, done)
}

// overtakeReply delivers the leader's reply when the key has been overwritten, and later requests wait at the target.
// The reply must not answer them.
func overtakeReply(x *sweepTrial, _ func() bool) {
	d := x.d
	replies := collect(d, x.leader, x.target)
	if x.hit.actor == x.target {
		x.delayed.deliver(d)
	}
	d.Wait(d.Heartbeats(1))
	x.delayed.closed, replies.closed = true, true
	collect(d, x.leader, x.target, x.delayed, replies)
	collect(d, x.target, x.leader)
	if d.Overwrite(nodeset.Without(d.Voters(), x.target)) == raftdef.None || d.Over() {
		x.missed("no write overtook the reply")
		return
	}
	var later *workload.Call
	if x.activity.reads {
		later = d.ReadContested(x.target)
	} else {
		later = d.PutKey(x.target, driver.ContestedKey)
	}
	d.Wait(d.Moment())
	d.Note("the packets that %v sent to %v before the latest write arrive", x.leader, x.target)
	d.Release(replies.Hold) // together, to keep their order
	x.delayed.deliver(d)
	replies.deliver(d)
	if d.Finish(d.Heartbeats(1), later) > 0 && !d.Over() && d.Watch().Capabilities().Has(capability.Reads) {
		d.Finish(d.Heartbeats(2), d.ReadContested(x.leader))
	}
}
