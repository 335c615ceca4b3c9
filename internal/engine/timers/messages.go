package timers

import (
	"time"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// message is the part of an RPC that matters to timers. Its kind is 0 if the RPC is unknown.
type message struct {
	kind wire.Kind
	// term is, for a pre-vote request, the term in which the sender would campaign.
	term raftdef.Term
	// ok is set for a grant or an acceptance, payload for entries or a snapshot, and transfer for a vote request that a
	// leader has asked for.
	ok, payload, transfer bool
	// last and lastTerm end a candidate's log.
	last     raftdef.Index
	lastTerm raftdef.Term
	// call identifies a request, also in its reply. It is 0 if the transport does not pair them.
	call uint64
}

// otherRPC is the kind of a message that is known to restart no timer.
const otherRPC = wire.Kinds

// fromRPC fills an empty message and returns it. Copying a struct just after writing its bytes would stall the CPU.
func fromRPC(out *message, m *raftdef.Message) *message {
	if m == nil || m.Kind > raftdef.MsgInstallReply { // the meaning of a variant's own message is unknown
		return out
	}
	out.kind, out.term = otherRPC, m.Term
	switch m.Kind {
	case raftdef.MsgAppendEntries:
		out.kind, out.payload = wire.Append, len(m.Append.Entries) > 0
	case raftdef.MsgAppendReply:
		out.kind, out.ok = wire.AppendReply, m.AppendReply.Success
	case raftdef.MsgRequestVote:
		q := &m.RequestVote
		out.kind, out.last, out.lastTerm, out.transfer = wire.Vote, q.LastIndex, q.LastTerm, q.Transfer
	case raftdef.MsgVoteReply:
		out.kind, out.ok = wire.VoteReply, m.VoteReply.Granted
	case raftdef.MsgRequestPreVote:
		q := &m.PreVote
		out.kind, out.last, out.lastTerm, out.term = wire.PreVote, q.LastIndex, q.LastTerm, q.Campaign
	case raftdef.MsgPreVoteReply:
		out.kind, out.ok = wire.PreVoteReply, m.PreVoteReply.Granted
	case raftdef.MsgInstallSnapshot:
		out.kind, out.payload = wire.Snapshot, true
	case raftdef.MsgInstallReply:
		out.kind, out.ok = wire.SnapshotReply, true
	case raftdef.MsgTimeoutNow:
		out.kind = wire.TimeoutNow
	}
	return out
}

func answersLeader(k wire.Kind) bool {
	return k == wire.AppendReply || k == wire.HeartbeatReply || k == wire.SnapshotReply
}

// ReceivedUsual handles the next append from a node's leader, or an acknowledgement, and reports whether m is one.
// Nearly all messages are, so it is small enough to be inlined. Any other must be passed to [Node.Received].
func (n *Node) ReceivedUsual(from raftdef.NodeID, m *raftdef.Message, now time.Duration, event uint64) bool {
	if m.Term == n.leads && m.AppendReply.Success {
		n.peers[from].heard = now
		return true
	}
	if from == n.following && m.Kind == raftdef.MsgAppendEntries && m.Term == n.term && now-n.must.At < n.promptAppend {
		n.must.At, n.must.Event = now, event
		return true
	}
	return false
}

// SentUsual is like [Node.ReceivedUsual], for [Node.Sent].
func (n *Node) SentUsual(to raftdef.NodeID, m *raftdef.Message, now time.Duration) bool {
	if m.Kind == raftdef.MsgAppendReply {
		return n.following == to
	}
	p := &n.peers[to]
	if m.Kind == raftdef.MsgAppendEntries && m.Term == n.leads && now < p.sent+n.promptBeat {
		p.sent = now
		p.appends++
		p.entries += len(m.Append.Entries)
		return true
	}
	return false
}

// Received is called before a node handles a message, which is nil if its RPC is unknown.
func (n *Node) Received(from raftdef.NodeID, m *raftdef.Message) {
	n.received(from, fromRPC(&message{}, m))
}

// Sent is called when a node sends a message, which is nil if its RPC is unknown.
func (n *Node) Sent(to raftdef.NodeID, m *raftdef.Message) { n.sent(to, fromRPC(&message{}, m)) }

func (n *Node) received(from raftdef.NodeID, m *message) {
	if !n.up {
		return
	}
	if n.role == raftdef.Leader {
		n.leaderReceived(from, m)
	}
	if m.term > n.term && (m.kind != wire.Vote || m.transfer || from == n.leader) {
		n.lease.superseded = n.m.world.Now()
	}
	if m.kind == wire.PreVoteReply && from == n.polled.Peer {
		n.pollAnswered = true
	}
	switch {
	case m.kind == 0 || m.kind == wire.TimeoutNow: // it may start an election at once
		n.mayRestart(n.stamp(OtherMessage, from))
		n.ripe, n.lease.renewed = n.may.At, n.may
		n.urged = max(n.urged, m.term)
	case m.kind.FromLeader() && m.term >= n.term:
		n.heardLeader(from, m)
	case m.kind == wire.Vote && m.term == n.term && n.vote == from:
		n.mayRestart(n.stamp(GrantedVote, from))
	case m.kind == wire.Vote || m.kind == wire.PreVote:
		n.asked(from, m)
		n.suspect(from, m)
		n.peers[from].vote = request{n.stamp(GrantedVote, from), m.term, m.call}
	case m.kind.FromLeader() || n.exact() || n.m.evidence == State && m.term <= n.term && from != n.leader:
		n.suspect(from, m)
	default: // it may change the node's role or term, or end a call for which a program has waited
		n.mayRestart(n.stamp(OtherMessage, from))
	}
}

func (n *Node) sent(to raftdef.NodeID, m *message) {
	switch {
	case !n.up:
	case m.kind == 0 && n.role != raftdef.Leader: // it may be a pre-vote
		n.mayRestart(n.stamp(OtherMessage, to))
		n.peers[to].sent = n.may.At
	case m.kind == 0 || m.kind.FromLeader():
		n.leaderSent(to, m)
	case m.kind == wire.TimeoutNow:
		n.checkTransfer("sends TimeoutNow")
	case m.kind == wire.PreVote:
		n.m.preVotes = true
		n.sentPreVote(to)
	case m.kind == wire.VoteReply || m.kind == wire.PreVoteReply:
		n.answeredCandidate(to, m)
	case answersLeader(m.kind):
		n.answeredLeader(to, m)
	}
}
