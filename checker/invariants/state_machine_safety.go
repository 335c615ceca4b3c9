package invariants

import (
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// stateMachineSafety is State Machine Safety: when a node has applied an entry at an index, no node ever
// applies a different entry at that index.
//
// It checks twice. After an event that raised a node's applied index, the node's log up to there must be
// the committed log; and what the state machine was handed, when [Checker.Applied] is told, must be the
// same entry that the first node applied at that index, once per boot.
//
// It does not check what the state machine made of the entries: that is for comparing replicas. Nor does it
// ask for Applied to be told of every entry, so a skipped one is not seen here.
//
// Raft paper §5.4.3, Figure 3. Ongaro's TLA+ specification has no state machine: commitIndex stands for it,
// and the property follows from Lemmas 8 and 9 of the proof (dissertation, appendix B.3).
func (c *Checker) stateMachineSafety(s *step) *Violation {
	i := s.o.Applied
	if i <= s.was.applied {
		return nil
	}
	if i > c.Committed() {
		return s.violated(failure.AppliedUncommitted, facts{Index: i, Commit: c.Committed()})
	}
	if holds(&s.n.log, &c.committed, i) {
		return nil
	}
	at := missing(&s.n.log, &c.committed, i)
	if at > s.o.LastIndex {
		return s.violated(failure.AppliedBeyondLog, facts{Index: i, Last: s.o.LastIndex})
	}
	return s.violated(failure.AppliedWrongEntry,
		facts{Applied: i, Index: at, EntryTerm: s.n.log.term(at), OtherEntryTerm: c.committed.term(at)})
}

// sameApplied is the part about what state machines are handed; a is what the first of them was handed at
// e's index.
func (c *Checker) sameApplied(n *node, e *raftdef.Entry, entry link, a *application) *Violation {
	switch {
	case e.Index <= n.taken:
		return violation(failure.AppliedOutOfOrder, facts{Node: n.id, Index: e.Index, Applied: n.taken})
	case a.by != 0 && a.entry != entry:
		return violation(failure.AppliedDifferent, facts{
			Node: raftdef.NodeID(a.by), Peer: n.id, Index: e.Index, EntryTerm: a.entry.term, OtherEntryTerm: entry.term,
		}, raftdef.NodeID(a.by), n.id)
	}
	return nil
}
