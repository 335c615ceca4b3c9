package timers

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// lease is the period after a leader's message in which a follower supports no candidate (Raft dissertation §4.2.3 and
// §6.4.1). The checks refinement and linearizability cover the leader's side.
type lease struct {
	// renewed is the last moment at which the lease may have begun, apart from the appends that only move must.
	renewed Stamp
	// premature is a vote request that has arrived during the lease, and unanswered a request after its end that the
	// node had no reason to refuse. Each is zero once the node's response is known.
	premature, unanswered leaseRequest
	// superseded is the arrival of the last message that may take the node to a later term despite the lease. In a batch
	// of inputs, that term shows only with the last one.
	superseded time.Duration
}

// leaseRequest is a vote request whose response may break a rule. Few do, so it is cheaper than a failure's fields.
type leaseRequest struct {
	// arrived has the candidate as its Peer, and since is the start of the lease.
	arrived, since Stamp
	ran, bound     time.Duration
	// term is the candidate's. The node's own term stays the same while the request is pending.
	term     raftdef.Term
	kind     wire.Kind
	transfer bool
}

func (q *leaseRequest) pending() bool { return q.kind != 0 }

func (n *Node) leaseFacts(q *leaseRequest) failure.Fields {
	f := n.facts(q.since, q.ran, q.bound)
	f.To, f.Other, f.OtherTerm = q.arrived.At, q.arrived.Peer, q.term
	return f
}

// noteLeaderContact is called before must is replaced.
func (n *Node) noteLeaderContact() {
	if n.must.Cause == Append && n.must.At > n.lease.renewed.At {
		n.lease.renewed = n.must
	}
}

// asked handles a request for a vote or a pre-vote.
func (n *Node) asked(from raftdef.NodeID, m *message) {
	n.checkLeaseOverrun()
	n.noteLeaderContact()
	c, l := n.m.cluster, &n.lease
	l.premature = leaseRequest{}
	if n.m.evidence > State || m.term <= n.term || n.role == raftdef.Leader || !n.voter || !n.members.Voter(from) ||
		!c.Intact(n.id) || !c.Intact(from) {
		return
	}
	// An adapter may not mark the requests of a transfer.
	invited := m.transfer || !n.exact() && n.m.nodes[from].urged+1 >= m.term
	own, ran := c.Status(n.id), n.ran(l.renewed.At)
	elapsed, certain := n.Elapsed(n.must.At)
	led := n.role == raftdef.Follower && n.must.Cause == Append && n.must.Peer == n.leader && from != n.leader
	upToDate := m.lastTerm > own.LastTerm || m.lastTerm == own.LastTerm && m.last >= own.LastIndex
	q := leaseRequest{arrived: n.stamp(OtherMessage, from), term: m.term, kind: m.kind, transfer: m.transfer}
	switch {
	case m.kind == wire.Vote && !invited && n.settings.CheckQuorum && led && certain && elapsed < n.limits.minLease &&
		(n.exact() || l.superseded != q.arrived.At):
		q.since, q.ran, q.bound = n.must, elapsed, n.settings.ElectionMin
		l.premature = q
	case upToDate && !l.unanswered.pending() && (ran > n.limits.maxLease || m.transfer):
		q.since, q.ran, q.bound = l.renewed, ran, max(n.settings.ElectionMin, n.settings.Lease)
		l.unanswered = q
	}
}

// leaseEnds is called before the node changes its role or term.
func (n *Node) leaseEnds(role raftdef.Role, term raftdef.Term) {
	l := &n.lease
	q := &l.premature
	if q.pending() && q.arrived.Event == uint64(n.m.world.Event()) && q.term == term && role == raftdef.Follower {
		n.breach(VoteDespiteLeader, n.leaseFacts(q))
	}
	n.checkLeaseOverrun()
	l.premature, l.unanswered = leaseRequest{}, leaseRequest{}
}

// checkLeaseOverrun reports a request that has had no effect in the time that the node needs to show one.
func (n *Node) checkLeaseOverrun() {
	q := &n.lease.unanswered
	if !q.pending() || n.ran(q.arrived.At) <= n.limits.lag {
		return
	}
	f := n.leaseFacts(q)
	f.Name, f.Events = q.kind.String(), append(f.Events, q.arrived.Event)
	if q.transfer {
		f.Name += " for a transfer"
	}
	*q = leaseRequest{}
	n.breach(LeaseOverrun, f)
}
