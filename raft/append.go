package raft

import "time"

// handleAppend is the receiver of AppendEntries; the numbers are its steps in Figure 2 (§5.3;
// HandleAppendEntriesRequest in raft.tla). [Core.admit] has validated the entries.
func (c *Core) handleAppend(now time.Duration, m *Message, stale bool) error {
	a := &m.Append
	if stale {
		c.reject(m, 0, 0) // 1. The reply's term makes the old leader step down.
		return nil
	}
	if c.role == Leader {
		return c.breach(m, "%v leads that term", c.id)
	}
	if a.Acknowledged != 0 && c.hasForgotten(a) {
		return ErrForgotten
	}
	conflict := Index(0)
	if a.PrevIndex < c.log.last {
		if conflict = c.findConflict(a); conflict != 0 && conflict <= c.log.commit {
			return c.breach(m, "entry %d conflicts with a committed entry", conflict)
		}
	}
	c.acceptLeader(now, m.From)

	// 2. The consistency check. Compacted entries are committed, so they match the leader's.
	if a.PrevIndex >= c.log.base && !c.log.holds(a.PrevIndex, a.PrevTerm) {
		index, term := c.log.lastPossibleMatch(a.PrevIndex, a.PrevTerm)
		c.reject(m, index, term)
		return nil
	}
	// 3. and 4. Delete conflicting entries, and append the new ones.
	if len(a.Entries) > 0 {
		c.storeEntries(now, a.Entries, conflict)
	}
	// 5. Commit no further than this message reaches: beyond it, the log may still differ from the leader's.
	match := max(a.PrevIndex+Index(len(a.Entries)), c.log.base)
	c.commit(min(a.Commit, match))

	r := c.message(MsgAppendReply, m.From)
	y := &r.AppendReply // field by field: there is one for nearly every message
	y.Success, y.PrevIndex, y.Match, y.Round = true, a.PrevIndex, match, a.Round
	c.send(r)
	return nil
}

// acceptLeader handles a message from the leader of the current term. A candidate has lost, and follows it (§5.2).
func (c *Core) acceptLeader(now time.Duration, leader NodeID) {
	if c.role != Follower || c.leader != leader {
		c.becomeFollower(now, c.hard.Term, leader)
	}
	c.heardFromLeader(now)
	c.grantLease(now)
}

// validateAppend checks that the entries could be part of a leader's log.
func (c *Core) validateAppend(m *Message) error {
	a := &m.Append
	last := a.PrevTerm
	for k := range a.Entries {
		e := &a.Entries[k]
		if want := a.PrevIndex + 1 + Index(k); e.Index != want || want == 0 {
			return c.breach(m, "got entry %d, expected entry %d", e.Index, want)
		}
		if e.Term < last || e.Term == 0 || e.Term > m.Term {
			return c.breach(m, "entry %d of term %d follows one of term %d", e.Index, e.Term, last)
		}
		last = e.Term
		if e.Kind == EntryConfiguration {
			if _, err := DecodeConfiguration(e.Data); err != nil {
				return c.breach(m, "entry %d has an invalid configuration: %v", e.Index, err)
			}
		}
	}
	return nil
}

// findConflict returns the first index at which the message and the log have entries of different terms, or 0.
func (c *Core) findConflict(a *AppendEntries) Index {
	for k := range a.Entries {
		e := &a.Entries[k]
		if c.log.base <= e.Index && e.Index <= c.log.last && c.log.term(e.Index) != e.Term {
			return e.Index
		}
	}
	return 0
}

// storeEntries deletes the log from a conflict on, and appends the entries that are new. entries is not empty. Without
// a conflict nothing is deleted, because a late message must not undo what the node has acknowledged since.
func (c *Core) storeEntries(now time.Duration, entries []Entry, conflict Index) {
	if conflict != 0 {
		c.cutLog(now, conflict)
	}
	if entries[len(entries)-1].Index <= c.log.last {
		return
	}
	fresh := entries[c.log.last+1-entries[0].Index:]
	c.log.append(fresh)
	for k := range fresh {
		if fresh[k].Kind == EntryConfiguration {
			c.adopt(now, &fresh[k])
		}
	}
}

// cutLog deletes the entries from i on, and their configurations. No earlier write makes their replacements durable.
func (c *Core) cutLog(now time.Duration, i Index) {
	c.log.cut(i)
	c.rollBack(now, i)
	c.durable.index = min(c.durable.index, i-1)
	for k := c.output.head; k < len(c.output.writes); k++ {
		w := &c.output.writes[k]
		w.last = min(w.last, i-1)
	}
}

// reject refuses an AppendEntries, with the last entry at which the logs may match. It repeats the round only within
// the same term: the sender may have restarted and lead again, and would take an old round's number for a new one.
func (c *Core) reject(m *Message, hintIndex Index, hintTerm Term) {
	r := c.message(MsgAppendReply, m.From)
	r.AppendReply = AppendReply{PrevIndex: m.Append.PrevIndex, HintIndex: hintIndex, HintTerm: hintTerm}
	if m.Term == c.hard.Term {
		r.AppendReply.Round = m.Append.Round
	}
	c.send(r)
}

// hasForgotten reports whether the node lacks an entry that its leader says it has acknowledged; see [logLoss]. If the
// node is not the configuration's member, the acknowledgement was another incarnation's.
func (c *Core) hasForgotten(a *AppendEntries) bool {
	other := a.PrevIndex == a.Acknowledged && a.PrevIndex >= c.log.base && !c.log.holds(a.PrevIndex, a.PrevTerm)
	return (a.Acknowledged > c.log.last || other) && c.members.self >= 0
}
