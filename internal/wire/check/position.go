package check

import (
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file checks the position in an append against its own entries and against its sender's earlier messages. A
// follower that acts correctly on a wrong position would otherwise seem to have a wrong log (Raft paper Figure 2).

const rulePosition = "in Raft, an append carries consecutive entries of the leader's log, with the index and the " +
	"term of the entry before them"

var (
	entriesSkipped = failure.Define(failure.Kind{
		Check: logMatching, Code: "sent-entries-with-gap", Rule: rulePosition,
		Detail:  "{node}, leader of term {term}, sent {peer} an append with {text}",
		Summary: "{node}, leader of term {term}, sends {peer} {text}, and skips the log in between (paper Figure 2)",
	})
	previousTermMissing = failure.Define(failure.Kind{
		Check: leaderAppendOnly, Code: "sent-no-previous-term", Rule: rulePosition,
		Detail: "{node}, leader of term {term}, sent {peer} an append with {text}, but has that entry with term " +
			"{entry_term}",
		Summary: "{node}, leader of term {term}, sends {text}, although that entry has term {entry_term}, so {peer} " +
			"rightly rejects the append (paper Figure 2)",
	})
)

// fieldUse records how the implementation has been seen to use the fields of a position. A field that is always wrong
// has another meaning than its name suggests, so a flaw counts only after the same field has been right.
type fieldUse struct {
	// entryIndex is set once the indexes in entries have followed a previous entry, and previousTerm once such an entry
	// has had a term.
	entryIndex, previousTerm bool
	// placeholder is set once a follower has accepted an append whose previous entry had no term.
	placeholder bool
}

// checkPosition checks an append against itself. An overlap proves nothing, because a follower may skip the entries
// that it has, but no follower can fill a gap.
func (c *Checker) checkPosition(m *wire.Message) {
	switch use := &c.fieldUse; {
	case m.Flaw.Kind == wire.Gap && use.entryIndex:
		c.report(entriesSkipped, failure.Fields{Node: m.From, Peer: m.To, Term: raftdef.Term(m.Term), Text: m.Flaw.String()})
	case m.Kind == wire.Append && m.Flaw.Kind == 0 && m.Index > 0:
		use.entryIndex = use.entryIndex || len(m.Entries) > 0 && m.Entries[0].Has.All(wire.HasIndex)
		use.previousTerm = use.previousTerm || m.LogTerm > 0
	}
}

// answersWithoutTerm reports whether a reply may answer an append of t whose previous entry had no term, and returns
// that append's flaw.
func (t *term) answersWithoutTerm(m *wire.Message) (wire.Flaw, bool) {
	if q := m.Request; q != nil {
		return q.Flaw, q.Flaw.Kind == wire.NoTerm
	}
	p := t.peer(m.From)
	return p.termless, p.termless.Kind == wire.NoTerm && p.termlessIndex == m.Index
}

// blamesSender is called for a rejection of the entry prev, which its sender has acknowledged. It reports whether the
// append has denied that entry its term, so that the follower had to reject it. The leader only gets a warning: such an
// append changes no log, and if the follower stays behind, the progress check fails.
func (c *Checker) blamesSender(t *term, m *wire.Message, prev int64) bool {
	flaw, found := t.answersWithoutTerm(m)
	if !found || !c.fieldUse.previousTerm || c.fieldUse.placeholder {
		return false
	}
	if known := t.log.atOrBefore(prev); prev <= known.hi && c.Warn != nil {
		c.Warn(previousTermMissing, failure.Fields{
			Node: t.leader, Peer: m.From, Term: raftdef.Term(t.number), Index: raftdef.Index(prev),
			EntryTerm: raftdef.Term(known.term), Text: flaw.String(), Events: []uint64{c.event},
		})
	}
	return true
}
