package check

import (
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file checks that a follower acknowledges only a log that it can have (Raft paper §5.3, the consistency check).

var (
	acceptedMismatch = failure.Define(failure.Kind{
		Check: logMatching, Code: "accepted-without-previous", Rule: failure.RuleConsistency,
		Detail: "{node} acknowledged index {index} to {peer}, leader of term {term}, but never received the leader's " +
			"entry at index {other_index}",
		Summary: "{node} accepts entries from {peer}, although it does not have the leader's entry {other_index} " +
			"before them (paper §5.3, Log Matching)",
	})
	ackedUnsent = failure.Define(failure.Kind{
		Check: logMatching, Code: "acknowledged-unsent", Rule: failure.RuleAckMatching,
		Detail: "{node} acknowledged index {index} to {peer} in term {term}, but the appends that it received from " +
			"{peer} in that term end at index {last}",
	})
)

// accepts checks a successful reply to an append or snapshot.
func (c *Checker) accepts(n *node, m *wire.Message) {
	if q := m.Request; q == nil || q.Kind == wire.Append && len(q.Entries) == 0 && q.Index > 0 {
		n.acceptsEmpty = true
	}
	number, ok := answeredTerm(m)
	t, index := c.terms.find(number), Acknowledged(m)
	if t != nil && !c.fieldUse.placeholder {
		_, c.fieldUse.placeholder = t.answersWithoutTerm(m)
	}
	if !ok || t == nil || t.disputed || index == 0 {
		return
	}
	if t.peer(n.id).misled { // the reply may acknowledge a later leader's log, which is not this term's
		return
	}
	if m.Request == nil && !c.checkOffered(n, t, m) || t.leader != m.To {
		return
	}
	if p := t.peer(n.id); index > p.verified {
		c.checkReceived(n, t, m, max(p.verified, c.Dialect.Bootstrap), index)
		p.verified = index
	}
	h := holding{mark: c.mark(n, number), index: index}
	if q := m.Request; q != nil && q.Kind == wire.Snapshot && q.Index == index {
		h.snapshot = q.LogTerm
	}
	n.hold(h)
}

// checkOffered reports whether an unpaired acknowledgement is within what the leader has sent. A follower may also
// answer a late append with its commit index, or acknowledge entries that another RPC has carried.
func (c *Checker) checkOffered(n *node, t *term, m *wire.Message) bool {
	var offered int64
	switch {
	case m.SideFed && t.leader == m.To:
		offered = unbounded
	case t.leader == m.To:
		offered = t.peer(n.id).offered
	case t.number < c.node(m.To).led:
		return false // the reply may carry the term from before the request
	}
	if m.Index <= max(offered, c.terms.justified(), c.Dialect.Bootstrap) || n.led > 0 && c.membersVary() {
		return true
	}
	c.report(ackedUnsent, failure.Fields{
		Node: n.id, Peer: m.To, Term: raftdef.Term(t.number), Index: raftdef.Index(m.Index), Last: raftdef.Index(offered),
	}, n.id, m.To)
	return false
}

// checkReceived verifies that each entry of the leader's log above floor and up to index was delivered to the node or
// created by it.
func (c *Checker) checkReceived(n *node, t *term, m *wire.Message, floor, index int64) {
	var missing span
	for _, known := range t.log {
		s, ok := known.upTo(index)
		if s.lo = max(s.lo, floor+1); !ok || s.lo > s.hi || c.mayHaveLed(n, s.term) {
			continue
		}
		if at := n.inbox.missing(s); at != 0 {
			missing = span{term: s.term, lo: at, event: s.event}
		}
	}
	if q := m.Request; missing.lo == 0 && q != nil && q.Index > floor && n.campaigned == 0 && !c.membersVary() {
		missing.lo = n.inbox.missing(span{lo: q.Index, hi: q.Index}) // without terms, only a gap shows
	}
	if missing.lo != 0 {
		c.report(acceptedMismatch, failure.Fields{
			Node: n.id, Peer: t.leader, Term: raftdef.Term(t.number), Index: raftdef.Index(index),
			OtherIndex: raftdef.Index(missing.lo), OtherEntryTerm: raftdef.Term(missing.term),
			Events: []uint64{missing.event, n.inbox.event},
		}, n.id, t.leader)
	}
}

// mayHaveLed reports whether the node can be the author of a term's entries. A leader may never have sent a message.
func (c *Checker) mayHaveLed(n *node, number int64) bool {
	t := c.terms.find(number)
	return t == nil || t.disputed || t.leader == raftdef.None || t.leader == n.id
}
