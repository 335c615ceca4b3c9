package invariants

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// configurationChanges is: one configuration leads to the next in steps whose majorities overlap, and every node goes by what
// its log says.
//
// It checks that
//   - a node's configuration is the latest of its log, committed or not, or that of its snapshot where the log has none
//     since, or what it was born with: so it is in force as soon as it is appended, and goes back when it is cut off;
//   - a leader appends one only when the one before is committed: at most one change is in flight;
//   - a leader appends one only when an entry of its own term is committed, without which it cannot know of the one before;
//   - at most one voter comes or goes in one step; more do by way of a joint configuration, whose outgoing voters are the voters
//     before and which leads to the one with its voters alone. Another node under a voter's name is one that comes and
//     one that goes. Learners come and go freely;
//   - those who come in a swap all become voters in one joint step, which has none of those for voters who are to leave for them;
//   - an entry that should hold a configuration does, and it has a voter, names nobody twice, and no learner among the voters.
//
// Nodes agree about the committed configuration of an index because they agree about the entry; see log-matching and
// committed-entries.
//
// A node may say that it goes by a change once it has applied it. Then what it goes by has to be what others have applied at that index, and
// the rest is judged of what it applies.
//
// It does not check that a learner had caught up, nor that a leader steps down once it is no member. What leaders append is
// judged on the leader only. A node that shows no configuration is held to nothing.
//
// Raft paper §6, dissertation §4.1, §4.3; for the entry of the leader's own term Ongaro's note of July 2015 to raft-dev, "bug in
// single-server membership changes". Ongaro's TLA+ specification has no changes; in the extended one of 2022 (Vanlightly,
// RaftWithReconfigAddRemove) these are the guards of AppendAddServerCommandToLog and its like.
func (c *Checker) configurationChanges(s *step) *Violation {
	n, o := s.n, s.o
	if o.InForceWhenApplied {
		return c.appliedChanges(s)
	}
	if s.unreadable != nil {
		return s.violated(failure.ConfigUndecodable, facts{Index: s.unreadableAt, Text: s.unreadable.Error()})
	}
	if s.changes > 0 && o.Role == raftdef.Leader {
		for k := len(n.configurations) - s.changes; k < len(n.configurations); k++ {
			c.record(s.at, c.change(s, k))
		}
	}
	if s.renewed || s.rolledBack || s.changes > 0 || o.Configuration != n.shown || o.ConfigurationIndex != s.was.configuredAt {
		return c.goesByItsLog(s)
	}
	return nil
}

// change judges the configuration at place k of the leader's.
func (c *Checker) change(s *step, k int) *Violation {
	n, o := s.n, s.o
	next := n.configurations[k]
	if k == 0 || n.log.term(next.index) != o.Term {
		return nil
	}
	before := n.configurations[k-1]
	switch {
	case before.index > o.Commit:
		return s.violated(failure.ConcurrentChange, facts{Index: next.index, OtherIndex: before.index})
	case n.log.term(o.Commit) != o.Term && (o.ConfigurationOf == nil || changesVotersAlone(before.config, next.config)):
		return s.violated(failure.ChangeBeforeCommit, facts{Index: next.index})
	case before.config == nil:
		return nil
	case !swapsWhole(before.config, next.config):
		return s.violated(failure.PartialSwap, swapFacts(before.config, next.config, next.index))
	case c.stepsTo(before.config, next.config):
		return nil
	}
	return s.violated(failure.DisjointChange, changeFacts(before.config, next.config, next.index))
}

// changesVotersAlone reports whether a step changes the voters without joint consensus. Raft needs a commit of the
// leader's own term only before such a step, whose quorums may miss those of an earlier leader's competing change. The
// built-in Raft waits before every step.
func changesVotersAlone(from, to *raftdef.Configuration) bool {
	return from != nil && !from.Joint() && !to.Joint() && !sameVoters(from.Voters, to.Voters)
}

// stepsTo reports whether one configuration may follow another.
func (c *Checker) stepsTo(from, to *raftdef.Configuration) bool {
	switch {
	case len(from.Outgoing) > 0:
		return len(to.Outgoing) == 0 && sameVoters(from.Voters, to.Voters)
	case len(to.Outgoing) > 0:
		return sameVoters(from.Voters, to.Outgoing)
	}
	changed := 0
	for _, lists := range [...][2][]raftdef.Member{{from.Voters, to.Voters}, {to.Voters, from.Voters}} {
		for k := range lists[0] {
			if !votesIn(lists[1], &lists[0][k]) {
				changed++
			}
		}
	}
	return changed <= 1 && c.quorums.Overlap(len(from.Voters), len(to.Voters))
}

// swapsWhole says whether a step takes everybody in and out who comes and goes in a swap, if it takes in anybody of it.
func swapsWhole(from, to *raftdef.Configuration) bool {
	come, wait := 0, 0
	for k := range from.Learners {
		switch l := &from.Learners[k]; {
		case !l.Swap:
		case named(to.Voters, l.ID):
			come++
		default:
			wait++
		}
	}
	if come == 0 {
		return true
	}
	for k := range from.Voters {
		if v := &from.Voters[k]; v.Swap && named(to.Voters, v.ID) {
			wait++
		}
	}
	return wait == 0 && len(to.Outgoing) > 0
}

func named(list []raftdef.Member, id raftdef.NodeID) bool {
	return slices.ContainsFunc(list, func(m raftdef.Member) bool { return m.ID == id })
}

func sameVoters(a, b []raftdef.Member) bool {
	return slices.EqualFunc(a, b, func(x, y raftdef.Member) bool { return x.ID == y.ID && x.Incarnation == y.Incarnation })
}

func votesIn(list []raftdef.Member, m *raftdef.Member) bool {
	for k := range list {
		if list[k].ID == m.ID && list[k].Incarnation == m.Incarnation {
			return true
		}
	}
	return false
}

// goesByItsLog compares what the node says of its configuration with its log.
func (c *Checker) goesByItsLog(s *step) *Violation {
	n, o := s.n, s.o
	want := n.latest()
	// A node that started without a configuration can get one from a snapshot, and still keep its log from index 1.
	// Base then does not show the snapshot, but the configuration's index does.
	if at := o.ConfigurationIndex; want.config == c.nobody && at > 0 && o.Configuration != nil && o.Configuration.Known() {
		want.config = c.configurationAt(at).config
	}
	if o.Configuration == nil || want.config == nil {
		return nil
	}
	// That of a snapshot has the snapshot's index, whichever entry it came with.
	if at := o.ConfigurationIndex; at != want.index && (at < want.index || at > o.Commit) {
		return s.violated(failure.ConfigOutdated, facts{Index: want.index, OtherIndex: at})
	}
	if !sameLists(o.Configuration, want.config) {
		return s.violated(failure.ConfigNotInLog, changeFacts(want.config, o.Configuration, want.index))
	}
	return nil
}
