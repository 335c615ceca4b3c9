package check

import (
	"slices"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file checks that an acknowledged write is committed, and stays so (Raft paper §5.3, §8). Every written value is
// unique, so the entries on the wire show where it is, whether or not clients can read it back.

var (
	answeredEarly = failure.Define(failure.Kind{
		Check: committedEntries, Code: "answered-before-commit", Rule: failure.RuleAnswerCommitted,
		Detail:  "{node} acknowledged the write of {text:q}, but its entry at index {index} was not committed",
		Summary: "{node} answers a client before entry {index}, which holds its write, is committed (paper §5.3)",
	})
	writeReplaced = failure.Define(failure.Kind{
		Check: committedEntries, Code: "acknowledged-write-replaced", About: failure.Votes | failure.Disk,
		Rule:   failure.RuleCommittedStays,
		Detail: "{node} acknowledged the write of {text:q}, but another entry was committed at its index {index}",
	})
	writeUnreplicated = failure.Define(failure.Kind{
		Check: committedEntries, Code: "acknowledged-write-in-no-log", Rule: failure.RuleAnswerCommitted,
		Detail: "{node} acknowledged the write of {text:q}, but no append carried it; appends did carry {count} " +
			"other acknowledged writes",
	})
)

const (
	// maxWrites bounds the writes that are tracked in a run, and maxCopies the entries per write.
	maxWrites, maxCopies = 1 << 15, 8
	// minVisible is the number of acknowledged writes that must be found before a missing one means anything.
	minVisible = 3
	// needsWrites lists the fields that show when a write's entry can be committed.
	needsWrites = needsAcks | previousIndexes | appendOutcomes | matches
)

// write is a client's write.
type write struct {
	value  string
	copies []entryCopy
	// unplaced is set if an append has carried it at an unknown position.
	unplaced bool
	// early is set if the write began while a leader may have been committing alone.
	early bool
	// node is the node that acknowledged it, in the event answered. justified was then the highest committable index.
	node      raftdef.NodeID
	answered  uint64
	justified int64
}

// entryCopy is an entry that contains a written value. A retry can put a value into several entries.
type entryCopy struct {
	position
	digest, event uint64
}

type writes struct {
	byValue map[string]*write
	// acknowledged lists the acknowledged writes in order.
	acknowledged []*write
	// visible counts the acknowledged writes that were found in entries.
	visible uint64
	// found is set once any write has been found in an entry.
	found bool
	// skipped is set once an acknowledged write has not been checked.
	skipped bool
}

// Writing records that a client is about to write a value of the form "c1-17", which dots may follow.
func (c *Checker) Writing(value string) {
	if c.writes.byValue == nil {
		c.writes.byValue = map[string]*write{}
	}
	if value = strings.TrimRight(value, "."); len(c.writes.byValue) < maxWrites {
		c.writes.byValue[value] = &write{value: value, early: !c.commitsNeedAcks()}
	}
}

// Written checks a write that a node has acknowledged during the given event.
func (c *Checker) Written(event uint64, node raftdef.NodeID, value string) {
	w := c.writes.byValue[strings.TrimRight(value, ".")]
	if w == nil || w.early || !c.countsCopies() {
		c.writes.skipped = c.writes.skipped || w != nil
		return
	}
	c.event = event
	if n := len(c.terms.list); n > 0 && c.membersVary() && !c.committedByNow(w) {
		c.recount(c.terms.list[n-1], unbounded)
	}
	w.node, w.answered, w.justified = node, event, max(c.terms.justified(), c.Dialect.Bootstrap)
	c.writes.acknowledged = append(c.writes.acknowledged, w)
	if len(w.copies) > 0 {
		c.checkAnswer(w)
	}
}

// Committed reports whether the acknowledgements so far let an entry with a written value be committed. known is false
// if the messages have not shown that they can tell.
func (c *Checker) Committed(value string) (committed, known bool) {
	w := c.writes.byValue[strings.TrimRight(value, ".")]
	if w == nil || w.early || !c.writes.found || !c.countsCopies() || c.membersVary() {
		return false, false
	}
	return c.committedByNow(w), true
}

// FindsWrites reports whether acknowledged writes have been found in entries, so that they are being checked.
func (c *Checker) FindsWrites() bool { return c.writes.visible > 0 && c.countsCopies() }

// WritesGap returns the reason why acknowledged writes are not being checked, or "" if they are.
func (c *Checker) WritesGap() string {
	switch {
	case c.FindsWrites():
		return ""
	case !has(c.Dialect, needsWrites):
		return "the messages do not show which entries a follower has acknowledged"
	case c.members.requested && !c.followsRequests():
		return "writes are not followed in the entries after a membership change"
	case !c.QuorumsChecked():
		return "the messages do not show the voters of a cluster that has formed by joins or changed its members"
	case !c.countsCopies():
		return "no configuration of three or more voters is known to be committed"
	}
	return ValuesHidden
}

// ValuesHidden is the [Checker.WritesGap] of a run in which no entry has contained a written value.
const ValuesHidden = "the written values are not visible in the entries"

// AccountsForWrites reports whether every acknowledged write has an entry that may be committed.
func (c *Checker) AccountsForWrites() bool {
	uncommitted := func(w *write) bool { return !c.committedWhenAnswered(w) }
	return !c.writes.skipped && !slices.ContainsFunc(c.writes.acknowledged, uncommitted)
}

// committedByNow reports whether the acknowledgements counted so far justify an entry of a write.
func (c *Checker) committedByNow(w *write) bool {
	justified := c.terms.justified()
	return slices.ContainsFunc(w.copies, func(e entryCopy) bool { return e.index <= justified && !c.replaced(e) })
}

func (c *Checker) committedWhenAnswered(w *write) bool {
	return slices.ContainsFunc(w.copies, func(e entryCopy) bool { return e.index <= w.justified && !c.replaced(e) })
}

// countsCopies reports whether every commit needs acknowledgements that the messages show.
func (c *Checker) countsCopies() bool {
	return c.Voters > 1 && has(c.Dialect, needsWrites) && c.commitsNeedAcks()
}

// checkAnswer checks an acknowledged write as soon as one of its entries is known.
func (c *Checker) checkAnswer(w *write) {
	c.writes.visible++
	if !c.committedWhenAnswered(w) {
		c.reportWrite(answeredEarly, w)
	}
}

// replaced reports whether another entry is known to be committed at the index of e.
func (c *Checker) replaced(e entryCopy) bool {
	if e.term != 0 {
		term := c.committed.termAt(e.index)
		return term != 0 && term != e.term
	}
	committed, found := c.entries.find(entryKey{index: e.index, scope: committedEntry})
	return found && committed.digest != e.digest
}

// CheckWrites checks that the writes acknowledged so far are still in the log. complete states that the checker has
// seen all entries that can hold a write, so that a write in none of them is lost.
func (c *Checker) CheckWrites(event uint64, complete bool) {
	c.event = event
	for _, w := range c.writes.acknowledged {
		kept := slices.ContainsFunc(w.copies, func(e entryCopy) bool { return !c.replaced(e) })
		switch {
		case kept || !c.countsCopies():
		case len(w.copies) > 0:
			c.reportWrite(writeReplaced, w)
		case complete && !w.unplaced && c.writes.visible >= minVisible:
			c.reportWrite(writeUnreplicated, w)
		}
	}
}

func (c *Checker) reportWrite(kind *failure.Kind, w *write) {
	f := failure.Fields{Node: w.node, Text: w.value, Events: []uint64{w.answered}}
	if len(w.copies) == 0 {
		f.Count = c.writes.visible
	} else {
		f.Index, f.Events = raftdef.Index(w.copies[0].index), append(f.Events, w.copies[0].event)
	}
	if kind == answeredEarly { // the count tells a bug from a design that never waits
		for _, earlier := range c.writes.acknowledged {
			if c.committedWhenAnswered(earlier) {
				f.Count++
			}
		}
	}
	c.report(kind, f)
}

// findWrites records the written values in the entries of an append.
func (c *Checker) findWrites(m *wire.Message) {
	if len(c.writes.byValue) == 0 {
		return
	}
	for i := range m.Entries {
		e := &m.Entries[i]
		at := entryCopy{position{e.Index, e.Term}, e.Digest, c.event}
		found := func(w *write) { c.addCopy(w, at) }
		if !m.Has.All(wire.HasIndex) {
			found = func(w *write) { w.unplaced = true }
		}
		if e.Command != nil {
			e.Command.EachText(func(text string) { c.findValues(text, found) })
		}
	}
}

// findValues visits the written values in a text. In a binary encoding, the byte after a value may be a digit, so the
// longest known value matches.
func (c *Checker) findValues(text string, found func(*write)) {
	for start := range len(text) {
		if text[start] != 'c' {
			continue
		}
		end := start + 1
		for end < len(text) && end-start < maxValue && strings.IndexByte("0123456789-", text[end]) >= 0 {
			end++
		}
		for ; end-start >= len("c1-1"); end-- {
			if w := c.writes.byValue[text[start:end]]; w != nil && !inUUID(text, start) {
				found(w)
				break
			}
		}
	}
}

// maxValue bounds the length of a value without its dots.
const maxValue = 32

func (c *Checker) addCopy(w *write, at entryCopy) {
	if slices.ContainsFunc(w.copies, func(e entryCopy) bool { return e.position == at.position }) {
		return
	}
	if w.node != raftdef.None && len(w.copies) > 0 && at.index > w.justified {
		return // a later entry only mentions the value, as a compare-and-swap does
	}
	if len(w.copies) == maxCopies { // a forgotten copy may be the committed one
		w.copies[0].position = position{}
		return
	}
	w.copies, c.writes.found = append(w.copies, at), true
	if len(w.copies) == 1 && w.node != raftdef.None && c.countsCopies() {
		c.checkAnswer(w)
	}
}
