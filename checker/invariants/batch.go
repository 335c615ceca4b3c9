package invariants

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// This file checks refinement for an observation that shows the effects of several inputs. The states in between are
// unknown, so each change needs one message of the batch that enables it.

// batched is one event of a batch. Its kind is 0 if it brought no known message.
type batched struct {
	arrival
	unexplained bool
	// stale reports that the node had shown a later term, and fits that it had or was sent an append's previous entry.
	stale, fits bool
	// matched is the index up to which the log is known to be the sender's after an append.
	matched raftdef.Index
	// conflict is the first index at which an append that is not stale contradicts the observed log, or 0.
	conflict raftdef.Index
}

// Batch is for a node that handles several inputs before it shows their effects. Call it at the end of each of these
// events, after any observation; more is false for the last. Only the last input may start or win an election.
func (c *Checker) Batch(at Moment, id raftdef.NodeID, more bool) {
	switch n := c.known(id); {
	case n == nil:
	case more:
		n.batch = append(n.batch, n.batched(at.Event))
	default:
		n.batch = n.batch[:0]
	}
}

func (n *node) batched(event uint64) batched {
	a := n.heard.in(event)
	in := batched{arrival: *a, unexplained: n.unexplained == event, stale: a.term < n.seen.term}
	if a.kind != raftdef.MsgAppendEntries {
		return in
	}
	in.fits = n.follows(a) || n.followsBatch(a)
	if in.fits {
		in.matched = max(a.end(), n.seen.base, n.matchedIn(a.term))
	}
	if n.hasLeadersLog(a.term) {
		in.matched = max(in.matched, n.log.last())
	}
	conflicts := func(e raftdef.Entry) bool { return n.log.has(e.Index) && n.log.term(e.Index) != e.Term }
	if k := slices.IndexFunc(a.entries, conflicts); k >= 0 && in.fits && !in.stale {
		in.conflict = a.entries[k].Index
	}
	if !in.stale && conflicts(raftdef.Entry{Index: a.index, Term: a.logTerm}) {
		in.conflict = a.index
	}
	return in
}

// truncatedIn returns the term in which the node has lost the entry at s.fork. An earlier leader may have overwritten
// it in the same batch.
func (s *step) truncatedIn() raftdef.Term {
	term := s.o.Term
	for _, in := range s.n.batch {
		if in.conflict != 0 && in.conflict <= s.fork {
			term = min(term, in.term)
		}
	}
	return term
}

// followsBatch reports whether an earlier message of the batch has brought an append's previous entry.
func (n *node) followsBatch(a *arrival) bool {
	return slices.ContainsFunc(n.batch, func(in batched) bool {
		if in.kind == raftdef.MsgInstallSnapshot {
			return !in.stale && (a.index < in.index || a.index == in.index && a.logTerm == in.logTerm)
		}
		return !in.stale && in.fits && in.carries(a.index) && in.entry(a.index).Term == a.logTerm
	})
}

func (c *Checker) refinesBatch(s *step) {
	o, batch := s.o, append(slices.Clip(s.n.batch), s.n.batched(s.at.Event))
	if slices.ContainsFunc(batch, func(in batched) bool { return in.unexplained }) {
		return
	}
	last := &batch[len(batch)-1].arrival
	c.record(s.at, justify(batch, c.entersTerm(s, last), func(in *batched) bool { return in.term == o.Term },
		func(in *batched) *Violation { return c.entersTerm(s, &in.arrival) }))
	if s.votes() {
		c.record(s.at, c.grantsVoteIn(s, batch))
	}
	if s.elected {
		c.record(s.at, c.becomesLeader(s))
	}
	if o.Changed != 0 || s.renewed {
		v := c.changesLog(s, last)
		if v != nil && !s.renewed && o.Role != raftdef.Leader {
			v = s.takesEntriesOf(batch)
		}
		c.record(s.at, v)
	}
	if o.Commit > s.was.commit {
		v := c.advancesCommit(s, last)
		if v != nil && o.Role != raftdef.Leader {
			v = c.advancesCommitIn(s, batch)
		}
		c.record(s.at, v)
	}
}

// justify returns nil if v is nil, or if a relevant input passes a check. Otherwise, it returns the violation of the
// last relevant input, or v if there is none.
func justify(batch []batched, v *Violation, relevant func(*batched) bool, check func(*batched) *Violation) *Violation {
	for k := 0; k < len(batch) && v != nil; k++ {
		if relevant(&batch[k]) {
			v = check(&batch[k])
		}
	}
	return v
}

func (c *Checker) grantsVoteIn(s *step, batch []batched) *Violation {
	asks := func(in *batched) bool { return in.kind == raftdef.MsgRequestVote && in.from == s.o.Vote }
	return justify(batch, c.grantsVote(s, &s.n.nothing), asks, func(request *batched) *Violation {
		// The observed log is not the one that the node has compared if entries follow, or a snapshot is being written.
		otherLog := slices.ContainsFunc(batch, func(in batched) bool {
			return !in.stale && (in.kind == raftdef.MsgInstallSnapshot ||
				in.fits && len(in.entries) > 0 && in.event > request.event)
		})
		v := c.grantsVote(s, &request.arrival)
		if v != nil && otherLog && v.Code == failure.VoteForStaleLog.Code {
			return nil
		}
		return v
	})
}

// takesEntriesOf is like [Checker.takesEntries]. A leader may append its own entries before it steps down.
func (s *step) takesEntriesOf(batch []batched) *Violation {
	o, first := s.o, s.was.last+1
	if s.fork != 0 {
		first = s.fork
	}
	first = s.skipOwnEntries(max(first, o.Changed)) // a snapshot covers the entries before Changed
	if s.fork == 0 && first > o.LastIndex {
		return nil
	}
	unprompted := s.violated(failure.LogChangesUnprompted, facts{Index: first})
	v := justify(batch, unprompted, (*batched).isAppend, func(in *batched) *Violation {
		// The log may be shorter if one leader has overwritten entries, and the next has restored the first of them.
		ends := in.end() == o.LastIndex && (first <= o.LastIndex || s.truncatedIn() < in.term)
		// The append's previous entry may conflict with one that arrived in this batch, and was never observed.
		refuted := func(b batched) bool {
			acceptable := b.fits && !b.stale
			return acceptable && b.carries(in.index) && b.entry(in.index).Term != in.logTerm
		}
		drops := s.dropsConflict(&in.arrival) || (in.index == o.LastIndex+1 && slices.ContainsFunc(batch, refuted))
		if ends || (drops && !in.stale) {
			return nil
		}
		return s.changesOtherRange(first, &in.arrival)
	})
	for i := first; v == nil && i <= o.LastIndex; i++ {
		v = justify(batch, s.violated(failure.LogChangesUnprompted, facts{Index: i}),
			func(in *batched) bool { return in.carries(i) }, func(in *batched) *Violation { return s.takesEntry(in, i) })
	}
	return v
}

// takesEntry checks that the new entry at an index may come from an append that carries this index.
func (s *step) takesEntry(in *batched, i raftdef.Index) *Violation {
	switch sent, e := in.entry(i), s.entry(i); {
	case in.stale || in.term > s.o.Term:
		return s.violated(failure.AcceptsOtherTerm, facts{Index: i, Peer: in.from, OtherTerm: in.term})
	case !s.n.follows(&in.arrival):
		return s.violated(failure.AcceptsMismatch,
			facts{Index: in.index, EntryTerm: s.n.log.term(in.index), OtherEntryTerm: in.logTerm})
	case i == s.fork && sent.Term == s.lost.term:
		return s.violated(failure.DropsMatching, facts{Index: i, EntryTerm: s.lost.term})
	case !sameEntry(e, sent):
		return s.violated(failure.StoresOtherEntry, facts{Index: i, EntryTerm: e.Term, OtherEntryTerm: sent.Term})
	}
	return nil
}

// advancesCommitIn is like [Checker.advancesCommit], for a node that does not lead at the end of a batch.
func (c *Checker) advancesCommitIn(s *step, batch []batched) *Violation {
	o := s.o
	v := s.violated(failure.CommitsUnprompted, facts{Index: o.Commit})
	if c.waives(v) && slices.ContainsFunc(batch, func(in batched) bool { return !in.isAppend() }) {
		return nil // that input may have advanced the commit index
	}
	if s.was.leads() {
		asLeader := *s
		asLeader.o = new(*o)
		asLeader.o.Term = s.was.term
		v = c.commitsByCounting(&asLeader)
	}
	current := func(in *batched) bool { return in.isAppend() && !in.stale && in.term <= o.Term }
	announces := func(in batched) bool { return current(&in) && in.commit >= o.Commit }
	announced := slices.ContainsFunc(batch, announces)
	relevant := func(in *batched) bool { return announces(*in) || !announced && current(in) }
	return justify(batch, v, relevant, func(in *batched) *Violation {
		switch {
		case !announced:
			return s.violated(failure.CommitsBeyondLeader, facts{Index: o.Commit, Commit: in.commit})
		case o.Commit > in.matched && !s.n.hasLeadersLog(in.term):
			return s.violated(failure.CommitsUnverified, facts{Index: o.Commit, Last: in.matched})
		}
		return nil
	})
}

func (in *batched) isAppend() bool { return in.kind == raftdef.MsgAppendEntries }

// carries reports whether the input is an append with an entry at an index.
func (in *batched) carries(i raftdef.Index) bool {
	return in.isAppend() && in.index < i && i <= in.end()
}
