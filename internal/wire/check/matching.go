package check

import (
	"iter"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file reconstructs each leader's log, and checks Log Matching and Leader Append-Only (Raft paper §5.3).

var (
	logChanged = failure.Define(failure.Kind{
		Check: leaderAppendOnly, Code: "sent-two-logs", Rule: failure.RuleAppendOnly,
		Detail: "{node}, leader of term {term}, sent index {other_index} with term {other_entry_term} and " +
			"index {index} with term {entry_term}, which cannot be in one log",
		Summary: "{node}, leader of term {term}, contradicts its own earlier message about entry {index} " +
			"(paper §5.3, Leader Append-Only)",
	})
	commandChanged = failure.Define(failure.Kind{
		Check: leaderAppendOnly, Code: "sent-two-commands", Rule: failure.RuleSendOwnLog,
		Detail: "{node}, leader of term {term}, sent two different commands as index {index}",
	})
	prefixDiffers = failure.Define(failure.Kind{
		Check: logMatching, Code: "sent-different-prefix", Rule: failure.RuleLogMatching,
		Detail: "{node}, leader of term {term}, has index {index} of term {entry_term}, but a later entry of its log " +
			"follows index {other_index} of term {other_entry_term} in another log",
		Summary: "{node} shares an entry with an earlier leader, but their logs differ before it, at entry {index} " +
			"(paper §5.3, Log Matching)",
	})
)

// maxEntries bounds the digests that are remembered.
const maxEntries = 1 << 15

// entryKey identifies an entry by its own term. An entry that has none is identified by the term of the leader that
// sent it, or as the committed entry at its index.
type entryKey struct {
	index, term int64
	scope       scope
}

type scope uint8

const (
	ownTerm scope = iota
	leaderTerm
	committedEntry
)

type entry struct {
	digest uint64
	sender raftdef.NodeID
	event  uint64
}

// entries remembers the latest digests in two generations.
type entries struct{ recent, old map[entryKey]entry }

func (es *entries) find(k entryKey) (entry, bool) {
	if e, ok := es.recent[k]; ok {
		return e, true
	}
	e, ok := es.old[k]
	return e, ok
}

func (es *entries) add(k entryKey, e entry) {
	if es.recent == nil || len(es.recent) == maxEntries/2 {
		es.old, es.recent = es.recent, map[entryKey]entry{}
	}
	es.recent[k] = e
}

// runs yields the entries of a positioned append, grouped by term.
func runs(m *wire.Message, event uint64) iter.Seq[span] {
	return func(yield func(span) bool) {
		first := 0
		for i := range m.Entries {
			term := m.Entries[i].Term
			if i+1 < len(m.Entries) && m.Entries[i+1].Term == term {
				continue
			}
			if !yield(span{term, m.Index + 1 + int64(first), m.Index + 1 + int64(i), event}) {
				return
			}
			first = i + 1
		}
	}
}

// learnLog adds what a message shows of its leader's log.
func (c *Checker) learnLog(t *term, m *wire.Message) {
	if m.Kind == wire.Heartbeat || !m.Has.All(wire.HasIndex) {
		return
	}
	if m.Index > 0 && m.LogTerm > 0 {
		c.learnSent(t, span{m.LogTerm, m.Index, m.Index, c.event})
	}
	for s := range runs(m, c.event) {
		if s.term > 0 {
			c.learnSent(t, s)
		}
	}
	for i := range m.Entries {
		if e := &m.Entries[i]; e.Has.All(wire.HasDigest) {
			c.checkDigest(t, e)
		}
	}
}

func (c *Checker) learnSent(t *term, s span) {
	if t.sent.contains(s) {
		return
	}
	if x, ok := t.sent.clash(s); ok {
		c.report(logChanged, x.fields(t, s))
		return
	}
	t.sent.add(s)
	if !c.learn(t, s) {
		return
	}
	// Up to an entry of an earlier term, the log equals the log of that term's leader.
	if author := c.terms.find(s.term); author != nil && s.term < t.number && !author.disputed {
		for _, inherited := range author.log {
			if prefix, ok := inherited.upTo(s.hi); ok && !c.learn(t, prefix) {
				return
			}
		}
	}
}

// learn adds a span to the log of t's leader, and reports whether it fits.
func (c *Checker) learn(t *term, s span) bool {
	if t.log.contains(s) {
		return true
	}
	if x, ok := t.log.clash(s); ok {
		f := x.fields(t, s)
		if !t.sent.contains(s) { // the message names the leader's own entry first
			f.Index, f.OtherIndex, f.EntryTerm, f.OtherEntryTerm = f.OtherIndex, f.Index, f.OtherEntryTerm, f.EntryTerm
		}
		c.report(prefixDiffers, f)
		return false
	}
	t.log.add(s)
	c.checkKeepsCommitted(t, s)
	c.commitSpan(t, s)
	return true
}

// fields describes a clash with a span of the log of t's leader.
func (x clash) fields(t *term, s span) failure.Fields {
	return failure.Fields{
		Node: t.leader, Term: raftdef.Term(t.number), Index: raftdef.Index(x.index), EntryTerm: raftdef.Term(s.term),
		OtherIndex: raftdef.Index(x.otherIndex), OtherEntryTerm: raftdef.Term(x.other.term),
		Events: []uint64{x.other.event, s.event},
	}
}

func (c *Checker) checkDigest(t *term, e *wire.Entry) {
	key := entryKey{e.Index, e.Term, ownTerm}
	if e.Term == 0 {
		key = entryKey{e.Index, t.number, leaderTerm}
	}
	old, found := c.entries.find(key)
	switch {
	case !found:
		now := entry{e.Digest, t.leader, c.event}
		c.entries.add(key, now)
		if e.Term == 0 {
			c.checkCommittedCommand(t, e.Index, now)
		}
	case old.digest == e.Digest:
	case e.Term == 0 || e.Term == t.number:
		c.report(commandChanged, failure.Fields{
			Node: t.leader, Term: raftdef.Term(t.number), Index: raftdef.Index(e.Index), Events: []uint64{old.event},
		})
	default:
		c.report(failure.EntriesDiffer, failure.Fields{
			Node: t.leader, Peer: old.sender, Index: raftdef.Index(e.Index), EntryTerm: raftdef.Term(e.Term),
			Events: []uint64{old.event},
		}, t.leader, old.sender)
	}
}
