package timers

import (
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// lease is the period after a leader's message in which a follower supports no candidate (Raft dissertation §4.2.3 and
// §6.4.1). The checks refinement and linearizability cover the leader's side.
type lease struct {
	// renewed is the last moment at which the lease may have begun, apart from the appends that only move must.
	renewed Stamp
	// premature is a vote request that has arrived during the lease, and unanswered a request after its end that the
	// node had no reason to refuse. Each is nil once the node's response is known.
	premature, unanswered *failure.Fields
	// prematureIn is the event that has delivered premature.
	prematureIn sim.EventID
}

// noteLeaderContact is called before must is replaced.
func (n *Node) noteLeaderContact() {
	if n.must.Cause == Append && n.must.At > n.lease.renewed.At {
		n.lease.renewed = n.must
	}
}

// asked handles a request for a vote or a pre-vote.
func (n *Node) asked(from raftdef.NodeID, m message) {
	n.checkLeaseOverrun()
	n.noteLeaderContact()
	c, l := n.m.cluster, &n.lease
	l.premature = nil
	if n.m.evidence > State || m.term <= n.term || n.role == raftdef.Leader || !n.voter || !n.members.Voter(from) ||
		!c.Intact(n.id) || !c.Intact(from) {
		return
	}
	shortest, longest := n.limits.shortest/2, n.limits.longest
	if n.exact() {
		shortest, longest = n.limits.shortest, n.limits.longest-n.settings.ElectionMax+n.settings.ElectionMin
	}
	own, ran := c.Status(n.id), n.ran(l.renewed.At)
	elapsed, certain := n.Elapsed(n.must.At)
	led := n.role == raftdef.Follower && n.must.Cause == Append && n.must.Peer == n.leader && from != n.leader
	upToDate := m.lastTerm > own.LastTerm || m.lastTerm == own.LastTerm && m.last >= own.LastIndex
	switch {
	case m.kind == wire.Vote && !m.transfer && n.settings.CheckQuorum && led && certain && elapsed < shortest &&
		(n.exact() || n.settings.Lease > 0):
		l.premature = new(n.facts(n.must, elapsed, n.settings.ElectionMin))
		l.premature.Other, l.premature.OtherTerm, l.prematureIn = from, m.term, n.m.world.Event()
	case upToDate && l.unanswered == nil && (ran > longest || m.transfer && n.exact()):
		f := n.facts(l.renewed, ran, max(n.settings.ElectionMin, n.settings.Lease))
		f.Other, f.OtherTerm, f.Name = from, m.term, m.kind.String()
		if m.transfer {
			f.Name += " for a transfer"
		}
		f.Events = append(f.Events, uint64(n.m.world.Event()))
		l.unanswered = &f
	}
}

// leaseEnds is called before the node changes its role or term.
func (n *Node) leaseEnds(role raftdef.Role, term raftdef.Term) {
	l := &n.lease
	if f := l.premature; f != nil && l.prematureIn == n.m.world.Event() && f.OtherTerm == term && role == raftdef.Follower {
		n.breach(VoteDespiteLeader, *f)
	}
	n.checkLeaseOverrun()
	l.premature, l.unanswered = nil, nil
}

// checkLeaseOverrun reports a request that has had no effect in the time that the node needs to show one.
func (n *Node) checkLeaseOverrun() {
	if f := n.lease.unanswered; f != nil && n.ran(f.To) > n.limits.lag {
		n.lease.unanswered = nil
		n.breach(LeaseOverrun, *f)
	}
}
