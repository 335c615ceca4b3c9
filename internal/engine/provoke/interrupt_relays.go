package provoke

import (
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/raft"
	"raftsim/sim"
)

// This file delays the messages with which a follower serves a client: a ReadIndex or a forwarded request, and its
// reply. They are not decoded, so a fault delays all packets of their link for a moment.

// onPacket makes steps of the first such packet in each direction, while a client waits at the target.
func (r *stepRecorder) onPacket(from, to raft.NodeID, packet sim.Message) {
	x := r.x
	if x.relayed == nil || x.relayed.Done || !x.d.readsMessages() || !x.d.Trace().relays(from, to, packet) {
		return
	}
	asked, answered := r.counts[interruption.RelayedRequest] > 0, r.counts[interruption.RelayedReply] > 0
	switch {
	case from == x.target && to == x.leader && !asked:
		if p, ok := packet.(segment); ok {
			r.relayEnds = p.Ends()
		}
		r.reach(&step{name: interruption.RelayedRequest, actor: from, relayTo: to})
	case from == x.leader && to == x.target && asked && !answered:
		r.reach(&step{name: interruption.RelayedReply, actor: from, relayTo: to})
	}
}

// packetBatch holds the packets that arrive on a link until it is closed.
type packetBatch struct {
	*hold
	packets map[packetKey]bool
	closed  bool
}

// collect starts a batch. It leaves out the packets of some earlier ones.
func collect(d *driver, from, to raft.NodeID, earlier ...*packetBatch) *packetBatch {
	b := &packetBatch{packets: map[packetKey]bool{}}
	b.hold = d.holdPackets("the next packets", from, to, func(packet sim.Message) bool {
		key, ok := keyOf(to, packet)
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

func (b *packetBatch) deliver(d *driver) {
	d.release(b.hold)
	d.wait(0)
	clear(b.packets) // packets are reused
}

func delayRelay(x *sweepTrial, s *step) {
	x.victim, x.delayed = x.target, collect(x.d, s.actor, s.relayTo)
}

// restartBeforeReply makes the target forget its request. A reply is lost with its connection, but a delayed request
// may be answered on the next one.
func restartBeforeReply(x *sweepTrial, done func() bool) {
	d := x.d
	d.wait(d.moment())
	x.delayed.closed = true
	if x.hit.actor == x.target { // a reset must not overtake the request
		d.holdPackets("resets of that connection", x.target, x.leader, func(packet sim.Message) bool {
			p, ok := packet.(segment)
			return ok && p.Resets(x.steps.relayEnds)
		})
	}
	d.crash(x.target)
	d.restart(x.target)
	d.until(d.timeouts(3)+d.bootTime(), x.followedSince(x.target))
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
	d.wait(d.heartbeats(1))
	x.delayed.closed, replies.closed = true, true
	collect(d, x.leader, x.target, x.delayed, replies)
	collect(d, x.target, x.leader)
	if d.overwrite(without(d.voters(), x.target)) == raft.None || d.Over() {
		x.missed("no write overtook the reply")
		return
	}
	var later *workload.Call
	if x.Activity == interruption.Read {
		later = d.readContested(x.target)
	} else {
		later = d.putKey(x.target, contestedKey)
	}
	d.wait(d.moment())
	d.note("the packets that %v sent to %v before the latest write arrive", x.leader, x.target)
	d.release(replies.hold) // together, to keep their order
	x.delayed.deliver(d)
	replies.deliver(d)
	if d.finish(d.heartbeats(1), later) > 0 && !d.Over() && d.Watch().Capabilities().Has(capability.Reads) {
		d.finish(d.heartbeats(2), d.readContested(x.leader))
	}
}
