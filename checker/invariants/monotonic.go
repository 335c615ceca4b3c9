package invariants

import "raftsim/internal/failure"

// monotonic is: what Raft says only grows does.
//
// It checks that
//   - a node's term does not go back, and after a restart is at least the one its disk held before;
//   - commit index and applied index do not go back within a boot;
//   - applied index ≤ commit index ≤ last index;
//   - terms along a log do not go back, and none is above the node's own.
//
// It does not check commit and applied index across a restart, where both start over.
//
// Raft paper §5.1, Figure 2. In Ongaro's TLA+ specification: Lemmas 1, 6 and 7 of the proof (dissertation,
// appendix B.3). There an old message may take a follower's commitIndex back, which does no harm; here it
// may not.
func (c *Checker) monotonic(s *step) *Violation {
	o, was := s.o, s.was
	if !s.boot && o.Term < was.term {
		c.record(s.at, s.violated(failure.TermFell, facts{OtherTerm: was.term}))
	}
	if s.boot && o.Term < was.durableTerm {
		c.record(s.at, s.violated(failure.TermFellInRestart, facts{OtherTerm: was.durableTerm}))
	}
	if o.Commit < was.commit {
		c.record(s.at, s.violated(failure.CommitFell, facts{Index: was.commit, Commit: o.Commit}))
	}
	if o.Applied < was.applied {
		c.record(s.at, s.violated(failure.AppliedFell, facts{Index: was.applied, Applied: o.Applied}))
	}
	if o.Applied > o.Commit {
		c.record(s.at, s.violated(failure.AppliedBeyondCommit, facts{Index: o.Applied, Commit: o.Commit}))
	}
	if o.Commit > o.LastIndex {
		c.record(s.at, s.violated(failure.CommitBeyondLog, facts{Commit: o.Commit, Last: o.LastIndex}))
	}
	if s.unordered != 0 {
		i := s.unordered
		c.record(s.at, s.violated(failure.TermsUnordered,
			facts{Index: i, EntryTerm: s.n.log.term(i), OtherEntryTerm: s.n.log.term(i - 1)}))
	}
	if s.lastTerm > o.Term {
		c.record(s.at, s.violated(failure.EntryFromLaterTerm, facts{Index: o.LastIndex, EntryTerm: s.lastTerm}))
	}
	return c.first
}
