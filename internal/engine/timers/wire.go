package timers

import (
	"raftsim/internal/wire"
	"raftsim/raft"
)

// This file derives roles and terms from decoded messages. The term is the highest that the node has sent, so the real
// one may be higher, and a node that counts as a leader may have stepped down in silence.

func fromWire(m *wire.Message) message {
	out := message{
		kind: m.Kind, term: raft.Term(max(m.Term, 0)), call: m.Arrival,
		ok:      m.OK || answersLeader(m.Kind) && !m.Has.All(wire.HasOK),
		payload: len(m.Entries) > 0 || m.Kind == wire.Snapshot,
	}
	if m.Kind.IsReply() {
		out.call = 0
	}
	if q := m.Request; q != nil {
		out.call = q.Arrival
		if out.ok {
			out.term = max(out.term, raft.Term(max(q.Term, 0)))
		}
	}
	return out
}

// Delivered is called when a decoded message reaches a node.
func (n *Node) Delivered(w *wire.Message) {
	m := fromWire(w)
	if m.kind.IsReply() {
		n.peers[w.From].calling = false
	}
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
		n.mayRestart(n.stamp(Reconfigured, raft.None))
		n.voter = voter
	}
	n.members = members
	n.confirmOverdue(w.To, m)
	switch {
	case m.kind == wire.PreVote && n.role == raft.Leader:
		n.enter(raft.Follower, n.term)
	case m.kind == wire.PreVote || m.kind == wire.PreVoteReply || m.term < n.term:
	case m.kind.FromLeader():
		n.enter(raft.Leader, m.term)
	case m.kind == wire.Vote && m.term > n.term:
		n.enter(raft.Candidate, m.term)
	case m.term > n.term || answersLeader(m.kind) && m.ok && n.role != raft.Leader:
		n.enter(raft.Follower, m.term)
	}
	n.sent(w.To, m)
	if !m.kind.IsReply() {
		n.peers[w.To].calling = true
	}
}

// wouldShowCampaign reports whether a request of the node would have appeared on the wire in the whole of a period.
func (n *Node) wouldShowCampaign(since Stamp) bool {
	for id := range n.peers {
		peer := raft.NodeID(id)
		if peer != n.id && n.members.Voter(peer) && n.m.nodes[id].up && !n.peers[id].calling &&
			!n.obstructed(peer, since.At, n.m.world.Now()) {
			return true
		}
	}
	return false
}

// confirmOverdue reports an overdue election once the node accepts a later append in the same term. That proves that it
// has not campaigned, even if its requests could not have left.
func (n *Node) confirmOverdue(to raft.NodeID, m message) {
	f, q := n.unproven, &n.peers[to].append
	if f == nil || !answersLeader(m.kind) || m.call == 0 || m.call != q.call || q.At < f.To {
		return
	}
	n.unproven = nil
	if m.ok && m.term == f.Term && q.term == f.Term && !n.usesPreVote(n.role) {
		n.breach(ElectionLate, *f)
	}
}
