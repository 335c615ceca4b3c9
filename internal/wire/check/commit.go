package check

import (
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file checks that a commit index rests on a majority's acknowledgements of an entry of the leader's own term
// (Raft paper §5.3, §5.4.2).

var commitUnacknowledged = failure.Define(failure.Kind{
	Check: committedEntries, Code: "not-acknowledged", Rule: failure.RuleMajorityCopies,
	Detail: "{node}, leader of term {term}, committed index {index}, which {count} of the {limit} voters [{voters}] " +
		"have acknowledged: [{group}]",
	Summary: "{node} commits entry {index}, but only {count} of {limit} voters have acknowledged it (paper §5.3)",
})

// countAck credits a leader with a delivered reply that may be a success.
func (c *Checker) countAck(m *wire.Message) {
	number, ok := answeredTerm(m)
	t := c.terms.find(number)
	if !ok || t == nil || t.leader != m.To {
		t = c.terms.find(c.node(m.To).led)
	}
	if t == nil || t.leader != m.To {
		return
	}
	p, index := t.peer(m.From), m.Index
	switch {
	case m.Request != nil:
		index = max(index, c.verifiable(m.Request))
	case m.Term > t.number && !m.Has.All(wire.HasOK) && c.Dialect.Fields[m.Kind].All(wire.HasOK):
		return // it only tells a deposed leader of the new term
	case !m.Has.All(wire.HasIndex):
		index = p.offered
	}
	if index > p.match {
		p.match, p.matched = index, c.event
		c.justify(t, index)
	}
}

// holds returns a function that reports whether the leader of t may take a node to have an entry.
func (t *term) holds(index int64) func(raftdef.NodeID) bool {
	return func(id raftdef.NodeID) bool { return id == t.leader || t.peer(id).match >= index }
}

// justify raises the justified index to index, if the leader of t may commit it, and then to any lower match index.
func (c *Checker) justify(t *term, index int64) {
	if c.followsRequests() { // no leader is a quorum by itself, so every committed entry has been sent
		index = min(index, c.requests.highest)
	}
	for index > t.justified {
		if c.mayCommit(t, index) {
			c.raiseJustified(t, index)
			return
		}
		var lower int64
		// determinism: the maximum does not depend on the order
		for _, p := range t.peers {
			if p.match < index {
				lower = max(lower, p.match)
			}
		}
		index = lower
	}
}

func (c *Checker) raiseJustified(t *term, index int64) {
	for _, later := range c.terms.after(t.number - 1) {
		later.justified = max(later.justified, index)
	}
}

// mayCommit reports whether the leader of t may commit an index. An entry of an earlier term is safe too if every
// voter has it (Raft paper §5.4.2).
func (c *Checker) mayCommit(t *term, index int64) bool {
	holds := t.holds(index)
	if _, ok := c.quorum(t, index, holds); !ok {
		return false
	}
	if term := t.log.termAt(index); term == 0 || term == t.number {
		return true
	}
	if _, alone := c.quorum(t, index, func(id raftdef.NodeID) bool { return id == t.leader }); alone {
		return true
	}
	return c.unanimous(t, index, holds)
}

// announces checks a commit index in a leader's message. It may be lower than the leader's own.
func (c *Checker) announces(t *term, index int64) {
	if index <= max(t.commit.index, c.Dialect.Bootstrap) {
		return
	}
	if c.QuorumsChecked() && has(c.Dialect, needsAcks|previousIndexes) && c.decodes(wire.AppendReply) {
		c.checkCommit(t, index)
	}
	c.raiseJustified(t, index)
	c.commit(t, index)
}

// recount counts the acknowledgements up to the term t again, until they justify an index. A change of membership can
// turn earlier acknowledgements into a quorum.
func (c *Checker) recount(t *term, index int64) {
	for i := 0; index > t.justified && i < len(c.terms.list) && c.terms.list[i].number <= t.number; i++ {
		if earlier := c.terms.list[i]; earlier.leader != raftdef.None {
			c.justify(earlier, unbounded)
		}
	}
}

// endSoleCommits withdraws the justification of all indexes, which a leader gets while it may be a quorum by itself,
// once the cluster has outgrown that. The announced commits stay justified, and [Checker.recount] finds the others.
func (c *Checker) endSoleCommits() {
	if c.terms.justified() != unbounded || !c.Dialect.Joins || c.followsRequests() || !c.commitsNeedAcks() {
		return
	}
	announced := c.members.committedAt
	for _, t := range c.terms.list {
		announced = max(announced, t.commit.index)
		if t.justified == unbounded {
			t.justified = announced
		}
		announced = max(announced, t.justified)
	}
}

func (c *Checker) checkCommit(t *term, index int64) {
	c.endSoleCommits()
	c.recount(t, index)
	holds := t.holds(index)
	if index <= t.justified || c.mayCommit(t, index) {
		c.noteOwnCopy(t, index)
		return
	}
	f := failure.Fields{Node: t.leader, Term: raftdef.Term(t.number), Index: raftdef.Index(index)}
	f.Events = []uint64{t.elected}
	voters, ok := c.quorum(t, index, holds)
	if ok && voters == nil {
		voters = c.members.seen[len(c.members.seen)-1].Voters
	}
	for _, id := range voters {
		f.Events = append(f.Events, t.peer(id).matched)
	}
	if f.EntryTerm = raftdef.Term(t.log.termAt(index)); ok {
		c.report(failure.CommittedEarlierTerm, f)
		return
	}
	f.Voters, f.Group = voters, those(voters, holds)
	f.Count, f.Limit = uint64(len(f.Group)), uint64(len(voters))
	c.report(commitUnacknowledged, f)
}

// noteOwnCopy records that a leader must have an entry on its disk, if the followers alone are no majority for it.
func (c *Checker) noteOwnCopy(t *term, index int64) {
	if t.log.termAt(index) != t.number || !c.commitsNeedAcks() {
		return
	}
	if _, ok := c.quorum(t, index, func(id raftdef.NodeID) bool { return t.peer(id).match >= index }); !ok {
		n := c.node(t.leader)
		n.hold(holding{mark: c.mark(n, t.number), index: index})
	}
}
