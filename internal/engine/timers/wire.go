package timers

import (
	"time"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file derives roles and terms from decoded messages. The term is the highest that the node has sent, so the real
// one may be higher, and a node that counts as a leader may have stepped down in silence.

func fromWire(m *wire.Message) *message {
	out := &message{
		kind: m.Kind, term: raftdef.Term(max(m.Term, 0)), call: m.Arrival,
		ok:      m.OK || answersLeader(m.Kind) && !m.Has.All(wire.HasOK),
		payload: len(m.Entries) > 0 || m.Kind == wire.Snapshot,
	}
	if m.Kind.IsReply() {
		out.call = 0
	}
	if q := m.Request; q != nil {
		out.call = q.Arrival
		if out.ok {
			out.term = max(out.term, raftdef.Term(max(q.Term, 0)))
		}
	}
	return out
}

// Read is called when a node reads a decoded message.
func (n *Node) Read(w *wire.Message) {
	m := fromWire(w)
	if n.role == raftdef.Leader && m.term > n.term && m.kind != wire.PreVote && !n.deposed {
		n.meetsLaterTerm(m)
	}
	// A late vote does not end the call that a leader has made since.
	calledAsLeader := n.role == raftdef.Leader && n.peers[w.From].sent >= n.elected.At
	if answersLeader(m.kind) || (m.kind.IsReply() && !calledAsLeader) {
		n.setGate(&n.paths[w.From].call, false)
	}
	if m.kind == wire.VoteReply && m.ok {
		n.granted = request{Stamp: n.stamp(Elected, w.From), term: m.term}
		n.peers[w.From].votedIn = m.term
		if n.won == 0 && n.hasWon() {
			n.won = n.granted.At
		}
	}
	n.noteArrival(w.From, m)
	n.received(w.From, m)
}

// Wrote is called when a node writes a decoded message.
func (n *Node) Wrote(w *wire.Message) {
	m := fromWire(w)
	if !n.up {
		n.start()
	}
	members := n.m.cluster.Members(n.id)
	if voter := members != nil && members.Voter(n.id); voter != n.voter {
		n.mayRestart(n.stamp(Reconfigured, raftdef.None))
		n.voter = voter
	}
	n.members = members
	n.countCampaigns(w, m)
	switch {
	case m.kind == wire.PreVote && n.role == raftdef.Leader:
		n.enter(raftdef.Follower, n.term)
	case m.kind == wire.PreVote || m.kind == wire.PreVoteReply || m.term < n.term:
	case m.kind.FromLeader():
		n.enter(raftdef.Leader, m.term)
		n.sentAsLeader, n.won = n.m.world.Now(), 0
	case m.kind == wire.Vote && m.term > n.term:
		n.m.votes = n.m.votes || n.urged == 0
		n.enter(raftdef.Candidate, m.term)
	case m.term > n.term || answersLeader(m.kind) && m.ok && n.role != raftdef.Leader:
		n.enter(raftdef.Follower, m.term)
	}
	n.sent(w.To, m)
	if !m.kind.IsReply() {
		n.setGate(&n.paths[w.To].call, true)
	}
	if m.payload {
		n.paths[w.To].fed = n.m.world.Now()
	}
	n.deposed = n.deposed || m.kind == wire.TimeoutNow
}

// hasWon reports whether a candidate has read the votes of a quorum.
func (n *Node) hasWon() bool {
	voted := func(id raftdef.NodeID) bool { return id == n.id || n.peers[id].votedIn == n.term }
	return n.role == raftdef.Candidate && n.granted.term == n.term && n.m.cluster.Quorum(n.id, voted)
}

// SilentWinner reports whether the node has sent nothing as a leader since a time, although it has won an election more
// than a timeout ago.
func (n *Node) SilentWinner(since time.Duration) bool {
	return n.sentAsLeader <= since && n.won > 0 && n.ran(n.won) > n.limits.longest
}

// solitude is a period in which no message that may restart the election timer has reached a node. Its campaigns may
// not have left it, but each has raised its term.
type solitude struct {
	since Stamp
	// term is at most the node's term at the start, and length the time for which its timer has run by the end.
	term        raftdef.Term
	end, length time.Duration
	// lastCall is the last request that arrived before the end.
	lastCall uint64
}

// noteArrival ends the current solitude, and keeps it until a reply shows the node's term if it was a long one.
func (n *Node) noteArrival(from raftdef.NodeID, m *message) {
	s := n.alone
	if ran := n.ran(s.since.At); s.since.Cause != 0 && n.voter && ran > n.limits.longest {
		s.end, s.length = n.m.world.Now(), ran
		n.wasAlone = s
	}
	n.alone = solitude{}
	if n.up && n.role == raftdef.Follower && (m.kind == wire.Append || m.kind == wire.Heartbeat) && m.term == n.term {
		n.alone = solitude{since: n.stamp(Append, from), term: n.term, lastCall: m.call}
	}
}

// countCampaigns checks that the term of a reply allows for a campaign in each timeout of the last solitude.
func (n *Node) countCampaigns(w *wire.Message, m *message) {
	s, q := n.wasAlone, w.Request
	// A refusal in the request's term may only repeat that term.
	if s.length == 0 || q == nil || q.Arrival <= s.lastCall || !m.ok && w.Term <= q.Term {
		return
	}
	n.wasAlone = solitude{}
	due := int(s.length / n.limits.longest)
	if !n.m.declared { // each timeout may be twice as long as the last
		due = log2(time.Duration(due)) + 1
	}
	if !n.m.votes || n.usesPreVote(n.role) || m.term < s.term || m.term-s.term >= raftdef.Term(due) {
		return
	}
	f := n.facts(s.since, s.length, n.settings.ElectionMax)
	f.Count = uint64(m.term - s.term)
	if f.Count == 0 {
		f.OtherText = n.circumstances(f.From)
		n.breach(ElectionLate, f)
	} else {
		n.breach(TooFewElections, f)
	}
}
