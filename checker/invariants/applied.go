package invariants

import (
	"raftsim/internal/failure"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// application is what the first node to apply an index showed of it. There is one for each index, so that its size
// counts.
type application struct {
	entry   link
	session kv.SessionID
	seq     uint64
	// by is that node, None when nobody was told to have applied the index.
	by     uint8
	effect bool
}

// farthest is how many indexes Applied may leave out: entries that are no state machine's business. More is
// an index made up.
const farthest = 1 << 20

// Applied records that a node applied an entry for the given client request. effect is false for a deduplicated retry,
// and session is 0 for an entry without a client. The client-once check and the refinement check of log reads depend on
// these calls; entries may be skipped. It returns the first violation or nil, and does not retain e.
func (c *Checker) Applied(at Moment, id raftdef.NodeID, e *raftdef.Entry, session kv.SessionID, seq uint64, effect bool) *Violation {
	if c.first != nil || !c.checks(stateMachineSafety|clientOnce|refinement) {
		return c.first
	}
	n, end := c.node(id), c.applied.n
	if n == nil {
		return c.report(at, violation(failure.UnknownApplier, facts{Node: id, Index: e.Index, Limit: mostNodes}))
	}
	if e.Index == 0 || e.Index > end && e.Index-end > farthest {
		return c.report(at, violation(failure.AppliedFarAhead, facts{Node: id, Index: e.Index, Applied: end - 1}))
	}
	for c.applied.n <= e.Index {
		*c.applied.add() = application{} // the page may be an old one
	}
	if !c.applied.has(e.Index) {
		n.taken = e.Index
		return nil // every log is past it, or this node is no member any more
	}
	a := c.applied.at(e.Index)
	entry := link{}.next(e)
	if c.checks(stateMachineSafety) {
		if v := c.sameApplied(n, e, entry, a); v != nil {
			return c.report(at, v)
		}
	}
	n.taken = e.Index
	if a.by != 0 && a.session == session && a.seq == seq && a.effect == effect {
		return nil // as on the first: nothing that client-once could object to
	}
	var now application // field by field, as what was just made is read at once
	now.entry.term, now.entry.hash = entry.term, entry.hash
	now.session, now.seq, now.by, now.effect = session, seq, uint8(id), effect
	if v := c.clientOnce(a, &now, e.Index); v != nil {
		return c.report(at, v)
	}
	if a.by == 0 {
		a.entry.term, a.entry.hash = entry.term, entry.hash
		a.session, a.seq, a.by, a.effect = session, seq, now.by, effect
	}
	return nil
}
