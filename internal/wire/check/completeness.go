package check

import (
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file checks that no later leader lacks or replaces a committed entry (Raft paper §5.4.3). The order in which
// the two leaders' messages are seen does not matter.

var (
	electedShort = failure.Define(failure.Kind{
		Check: leaderCompleteness, Code: "elected-with-short-log", About: failure.Votes | failure.Disk,
		Rule: failure.RuleCompleteness,
		Detail: "{node} leads term {term} with a log that ended at index {last}, but index {index} was committed in " +
			"term {other_term}",
		Summary: "{node} was elected in term {term} without committed entry {index} (paper §5.4, Leader Completeness)",
	})
	electedWithout = failure.Define(failure.Kind{
		Check: leaderCompleteness, Code: "elected-without-entry", About: failure.Votes, Rule: failure.RuleUpToDate,
		Detail: "{node} leads term {term}, but never received index {index}, which was committed in term " +
			"{other_term}; no usable log position was found in its vote requests",
		Summary: "{node} was elected in term {term} without committed entry {index}, and no usable log position " +
			"was found in its vote requests (paper §5.4.1)",
	})
	committedReplaced = failure.Define(failure.Kind{
		Check: committedEntries, Code: "replaced", About: failure.Votes | failure.Disk,
		Rule: failure.RuleCommittedStays,
		Detail: "{node}, leader of term {term}, has index {index} of term {entry_term}, but index {other_index} was " +
			"committed with term {other_entry_term}",
		Summary: "{node}, leader of term {term}, replaces committed entry {other_index} (paper §5.4)",
	})
	committedCommandReplaced = failure.Define(failure.Kind{
		Check: committedEntries, Code: "command-replaced", About: failure.Votes | failure.Disk,
		Rule:   failure.RuleCommittedStays,
		Detail: "{node}, leader of term {term}, sent another command as index {index} than {peer} has committed",
	})
)

// commit records that the leader of t has announced a higher commit index.
func (c *Checker) commit(t *term, index int64) {
	from := t.commit.index + 1
	t.commit = commitment{index, t.number, c.event}
	for _, later := range c.terms.after(t.number) {
		if index > later.inherited.index {
			later.inherited = t.commit
			c.checkElectedWithCommitted(later)
		}
	}
	for _, s := range t.log {
		if s.hi >= from {
			c.commitSpan(t, s)
		}
	}
	if len(t.log) > 0 && t.log.termAt(index) != 0 {
		return
	}
	for i := max(from, index-maxEntries); i <= index; i++ {
		if e, ok := c.entries.find(entryKey{i, t.number, leaderTerm}); ok {
			c.checkCommittedCommand(t, i, e)
		}
	}
}

// commitSpan adds the committed part of a span of t's log to the committed log.
func (c *Checker) commitSpan(t *term, s span) {
	s, ok := s.upTo(t.commit.index)
	if !ok || c.committed.contains(s) {
		return
	}
	if x, ok := c.committed.clash(s); ok {
		c.reportReplaced(t, s, x)
		return
	}
	s.event = t.commit.event
	c.committed.add(s)
	for _, later := range c.terms.after(t.number) {
		if x, ok := later.log.clash(s); ok && !later.disputed {
			c.reportReplaced(later, x.other, clash{index: x.otherIndex, otherIndex: x.index, other: s})
		}
	}
}

// checkKeepsCommitted compares a span of t's log with the entries committed in earlier terms.
func (c *Checker) checkKeepsCommitted(t *term, s span) {
	if x, ok := c.committed.clash(s); ok && x.from <= t.inherited.index {
		c.reportReplaced(t, s, x)
	}
}

func (c *Checker) reportReplaced(t *term, s span, x clash) {
	f := x.fields(t, s)
	f.Events = append(f.Events, c.election(t, t.leader)...)
	c.report(committedReplaced, f)
}

// checkReceivedCommitted checks a leader whose vote requests do not show its log. A node that leads for the first time
// has only the entries that were delivered to it.
func (c *Checker) checkReceivedCommitted(t *term) {
	if t.leader == raftdef.None || t.disputed || c.membersVary() || !has(c.Dialect, needsAcks|contents) {
		return
	}
	n, index := c.node(t.leader), t.inherited.index
	if n.firstLed == t.number && n.led == t.number && index > max(n.inbox.reach, n.inbox.floor, c.Dialect.Bootstrap) {
		c.report(electedWithout, failure.Fields{
			Node: t.leader, Term: raftdef.Term(t.number), Index: raftdef.Index(index), OtherTerm: raftdef.Term(t.inherited.term),
			Events: append(c.election(t, t.leader), t.inherited.event, t.elected),
		})
	}
}

func (c *Checker) checkElectedWithCommitted(t *term) {
	if !c.Dialect.Fields[wire.Vote].All(wire.HasIndex) {
		c.checkReceivedCommitted(t)
	}
	if t.campaign == nil || t.disputed || t.campaign.last.index >= t.inherited.index {
		return
	}
	c.report(electedShort, failure.Fields{
		Node: t.leader, Term: raftdef.Term(t.number), Last: raftdef.Index(t.campaign.last.index),
		Index: raftdef.Index(t.inherited.index), OtherTerm: raftdef.Term(t.inherited.term),
		Events: append(c.election(t, t.leader), t.inherited.event, t.elected),
	})
}

// checkCommittedCommand compares an entry without a term, in the log of t's leader, with the committed command.
func (c *Checker) checkCommittedCommand(t *term, index int64, e entry) {
	key := entryKey{index: index, scope: committedEntry}
	committed, found := c.entries.find(key)
	switch {
	case !found && index <= t.commit.index:
		c.entries.add(key, entry{e.digest, t.leader, t.commit.event})
	case found && index <= max(t.commit.index, t.inherited.index) && committed.digest != e.digest:
		c.report(committedCommandReplaced, failure.Fields{
			Node: t.leader, Peer: committed.sender, Term: raftdef.Term(t.number), Index: raftdef.Index(index),
			Events: []uint64{committed.event, e.event},
		}, t.leader, committed.sender)
	}
}
