package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file keeps a leader's threads in their network calls until it has been deposed. A sender that releases its lock
// for a call must check its role and its term again afterwards.

// blockedCalls describes where the threads of a leader wait.
type blockedCalls struct {
	// spared is the number of peers, in the order of their IDs, whose calls return. A thread that calls its peers in
	// turn then waits at a later one.
	spared int
	// dialing blocks new connections. Otherwise the threads wait for replies.
	dialing bool
}

func deposeDuringCalls(d *situation.Tester) {
	defer d.BeginTrial(replyAfterDeposal)()
	blockedCalls{}.run(d)
	if d.Trace().Paired { // one-way messages have no call that blocks a sender
		blockedCalls{dialing: true}.run(d)
		blockedCalls{spared: 1}.run(d)
	}
	// On a single stream, a new leader's appends cannot pass its own held replies, so it must be a spared peer.
	d.Try(blockedCalls{spared: 1}.run, "no call of a leader outlasted its leadership", replyAfterDeposal)
}

func (b blockedCalls) run(d *situation.Tester) {
	if d.Unsettled() {
		return
	}
	old := d.Settle()
	if old == raftdef.None {
		return
	}
	term, peers := d.Trace().Node(old).Term, nodeset.Without(d.Voters(), old)
	holds := b.block(d, old, peers[b.spared:])
	if d.CanWrite() {
		d.StartWrites(old, 1)
	}
	d.Wait(d.Heartbeats(1))
	d.Split(peers)
	d.Crawl(old) // so that its calls do not time out
	if b.spared > 0 {
		d.Elect(peers[0], peers)
		d.Crawl(old)
	}
	if d.Commit(peers, 1) == raftdef.None {
		return
	}
	d.Split(d.Voters())
	deposed := func() bool { return d.Trace().Node(old).Term > term }
	if !d.Until(d.Heartbeats(2), deposed) {
		d.RunFor(d.Heartbeats(1), old) // its handlers may need a timer
	}
	d.Wait(d.Heartbeats(1)) // for the new leader's entries, which give a stale sender something to send
	from := d.Trace().Mark()
	d.Release(holds...)
	d.RunFor(d.Heartbeats(2), old)
	d.Tally(from, func(_ *trace.Trace, e *trace.Event) string {
		if e.Delivered && e.To == old && answersLeader(e.Message, term) && e.Node.Term > term {
			return replyAfterDeposal
		}
		return ""
	})
}

// block makes a leader's next calls to some peers wait.
func (b blockedCalls) block(d *situation.Tester, leader raftdef.NodeID, peers []raftdef.NodeID) (holds []*driver.Hold) {
	if !b.dialing {
		term := d.Trace().Node(leader).Term
		replies := func(m *wire.Message) bool { return answersLeader(m, term) }
		return []*driver.Hold{d.Hold("replies", peers, nodeset.Just(leader), replies)}
	}
	for _, id := range peers {
		opens := func(packet sim.Message) bool { return packet.Name() == "SYN" }
		holds = append(holds, d.HoldPackets("new connections", leader, id, opens))
	}
	return holds
}

// answersLeader reports whether a message answers a leader of a term, and does not tell it of a later one.
func answersLeader(m *wire.Message, term int64) bool {
	return m.Kind.IsReply() && (m.Kind - 1).FromLeader() && trace.RequestTerm(m) == term && m.Term <= term
}
