package invariants

import (
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// committedEntries is: what is committed is never lost or changed.
//
// It checks that
//   - a commit index covers only entries that the node holds, and that are those of the committed log;
//   - an entry that is newly committed is on the disks of a majority of the voters in force, and while the
//     configuration is joint of a majority of those who were, too; a node that is down counts by what it had, one whose disk
//     was wiped by what it had told the leader, and a learner or another node of a voter's name not at all;
//   - a leader commits by counting copies only an entry of its own term, and with it those before;
//   - a snapshot stands for committed entries only, within the node's commit index;
//   - a node keeps the committed entries it holds, or a snapshot in their place. It may lose them with a crash while they
//     are not on its disk. It may also drop them at the word of a leader of an earlier term than the one they were
//     committed in: in Figure 8 (e) S4, had it got the entry of term 2, would on a late message of S5. It is
//     not of the majority then.
//
// It does not look into the disk: that a node's log is on it, or a snapshot, is the node's own claim, which a crash puts to
// the test. What a snapshot holds is for comparing replicas.
//
// Raft paper §5.3, §5.4.2, §6, §7. In Ongaro's TLA+ specification: AdvanceCommitIndex, and Lemmas 8 and 9 of the
// proof (dissertation, appendix B.3).
func (c *Checker) committedEntries(s *step) *Violation {
	if s.o.Base != s.was.base || s.boot && s.o.Base != 0 {
		c.record(s.at, c.baseCommitted(s))
	}
	if s.o.Commit > s.was.commit {
		c.record(s.at, c.commitCovers(s))
	}
	if s.claim != 0 {
		c.record(s.at, c.commitBacked(s))
	}
	if s.fork != 0 {
		return c.committedKept(s)
	}
	return nil
}

// commitCovers compares what the commit index newly covers with what is committed.
func (c *Checker) commitCovers(s *step) *Violation {
	log, o := &s.n.log, s.o
	if o.Commit > o.LastIndex {
		return s.violated(failure.CommittedBeyondLog, facts{Index: o.Commit, Last: o.LastIndex})
	}
	end := min(o.Commit, s.known)
	if holds(log, &c.committed, end) {
		return nil
	}
	i := missing(log, &c.committed, end)
	return s.violated(failure.CommittedConflict,
		facts{Index: i, EntryTerm: log.term(i), OtherEntryTerm: c.committed.term(i)})
}

// commitBacked asks what entitles the first node to commit an index.
func (c *Checker) commitBacked(s *step) *Violation {
	i := s.claim
	term := s.n.log.term(i)
	if s.o.Role == raftdef.Leader && term != s.o.Term {
		return s.violated(failure.CommittedEarlierTerm, facts{Index: i, EntryTerm: term})
	}
	var short []raftdef.Member
	var who []raftdef.NodeID
	var side string
	backed := c.inForce(s, i, func(g *raftdef.Configuration) bool {
		var ok bool
		ok, short, who = quorum(g, c.quorums.Commit, func(m *raftdef.Member) bool { return c.hasOnDisk(m, s, i) })
		side = changing(g, short)
		return ok
	})
	if backed {
		return nil
	}
	return s.outvoted(failure.CommittedByMinority, failure.CommittedByOneSide,
		facts{Index: i, EntryTerm: term, Text: side}, short, who)
}

// hasOnDisk says whether a member has on its disk what the node of this step has up to an index.
func (c *Checker) hasOnDisk(m *raftdef.Member, s *step, i raftdef.Index) bool {
	n := c.known(m.ID)
	if n == nil {
		return false
	}
	if n.wiped || n.incarnation != m.Incarnation && n.incarnation != 0 {
		return c.formerlyTold(n, m, s, i)
	}
	if n.putBack && c.formerlyTold(n, m, s, i) {
		return true
	}
	if n == s.n {
		return durable(s.o) >= i // what it has in its log is what it has in its log
	}
	return n.seen.durable >= i && holds(&n.log, &s.n.log, i)
}

// formerlyTold says whether a member has told its leader so before its disk was wiped, or put back to an older copy.
func (c *Checker) formerlyTold(n *node, m *raftdef.Member, s *step, i raftdef.Index) bool {
	for k := range n.earlier {
		f := &n.earlier[k]
		if f.incarnation != m.Incarnation && f.incarnation != 0 {
			continue
		}
		// A leader that reports its state late may be in a newer term than the one in which it committed the entry.
		if c.toldBy(f, s.o.Term, &s.n.log, i) || c.toldBy(f, s.n.log.term(i), &s.n.log, i) {
			return true
		}
	}
	return false
}

// ids are the names of members.
func ids(list []raftdef.Member) []raftdef.NodeID {
	out := make([]raftdef.NodeID, len(list))
	for k := range list {
		out[k] = list[k].ID
	}
	return out
}

// committedKept looks at the entry that a node lost.
func (c *Checker) committedKept(s *step) *Violation {
	i := s.fork
	if i > s.known || !c.committed.has(i) || s.lost != *c.committed.at(i) {
		return nil
	}
	switch {
	case s.boot && i <= s.was.durable:
		return s.violated(failure.CommittedLost, facts{Index: i, EntryTerm: s.lost.term})
	case !s.boot && i <= c.committedBelow(s.truncatedIn()+1):
		return s.violated(failure.CommittedDropped, facts{Index: i, EntryTerm: s.lost.term})
	}
	return nil
}
