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
	switch {
	case !s.boot && o.Term < was.term:
		return s.violated(failure.TermFell, facts{OtherTerm: was.term})
	case s.boot && o.Term < was.durableTerm:
		return s.violated(failure.TermFellInRestart, facts{OtherTerm: was.durableTerm})
	case o.Commit < was.commit:
		return s.violated(failure.CommitFell, facts{Index: was.commit, Commit: o.Commit})
	case o.Applied < was.applied:
		return s.violated(failure.AppliedFell, facts{Index: was.applied, Applied: o.Applied})
	case o.Applied > o.Commit:
		return s.violated(failure.AppliedBeyondCommit, facts{Index: o.Applied, Commit: o.Commit})
	case o.Commit > o.LastIndex:
		return s.violated(failure.CommitBeyondLog, facts{Commit: o.Commit, Last: o.LastIndex})
	case s.unordered != 0:
		i := s.unordered
		return s.violated(failure.TermsUnordered,
			facts{Index: i, EntryTerm: s.n.log.term(i), OtherEntryTerm: s.n.log.term(i - 1)})
	case s.lastTerm > o.Term:
		return s.violated(failure.EntryFromLaterTerm, facts{Index: o.LastIndex, EntryTerm: s.lastTerm})
	}
	return nil
}
