package check

import (
	"fmt"
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file checks that a node keeps the entries that it has acknowledged (Raft paper §5.3, Figure 2).

var (
	entryForgotten = failure.Define(failure.Kind{
		Check: durablePromises, Code: "entry-forgotten", About: failure.Disk, Rule: failure.RuleSyncFirst,
		Detail:  "{node} acknowledged index {index} in term {term}, restarted, and sent {name} without that entry",
		Summary: "{node} loses entry {index} in a restart, after acknowledging it (paper Figure 2)",
	})
	entryDeleted = failure.Define(failure.Kind{
		Check: durablePromises, Code: "entry-deleted", Rule: failure.RuleKeepMatching,
		Detail: "{node} acknowledged or sent index {index} in term {term}, and later sent {name} without that entry",
		Was:    []string{"{node} held index {index} in term {term}, and later sent {name} without that entry"},
		Summary: "{node} deletes entry {index}, or has acknowledged it without storing it; no leader has replaced it " +
			"(paper §5.3)",
	})
)

// checkCandidateKeepsLog compares the end of a candidate's log with its holdings from earlier terms.
func (c *Checker) checkCandidateKeepsLog(n *node, t *term, last position) {
	if h, held, ok := c.ahead(n, last, t.number, unbounded); ok {
		c.reportLost(n, h, held.index, wire.Vote, last)
	}
}

// checkReplyKeepsLog checks a rejection that shows where its sender's log ends.
func (c *Checker) checkReplyKeepsLog(n *node, m *wire.Message) {
	if m.Kind != wire.AppendReply || !m.Has.All(wire.HasTerm) {
		return // without a term, a rejection may be due to the leader's term
	}
	number, ok := answeredTerm(m)
	t := c.terms.find(number)
	if !ok || t == nil || t.disputed || t.leader != m.To || m.Term > number {
		return
	}
	outdated := c.refusesOutdated(n, m, number)
	if outdated {
		return
	}
	prev, hasPrev := m.Index, failed(m) && m.Has.All(wire.HasIndex)
	if q := m.Request; q != nil {
		prev, hasPrev = q.Index, q.Has.All(wire.HasIndex)
	}
	// lacks is an index at which the reply denies having the leader's entry.
	var lacks int64
	switch {
	case !failed(m) || !hasPrev || m.Request == nil && n.inbox.firstTerm[m.To] < number:
		return // an unpaired rejection may answer an append of an earlier term
	case m.Has.All(wire.HasLastIndex) && m.LastIndex < prev:
		lacks = m.LastIndex + 1
	case !m.Has.All(wire.HasLastIndex) && c.rejectionProvesLoss(n, m, number, prev):
		lacks = prev
	default:
		return
	}
	for _, h := range slices.Backward(n.holdings) {
		// Without the follower's last index, a rejection in the same boot counts only for the latest acknowledgement.
		// An append before that one is outdated, which some implementations reject.
		ordered := h.boot < n.boot || h.term == number && h.index == prev && n.precedes(h.mark, m) && !n.holdsMore(h)
		if m.Has.All(wire.HasLastIndex) {
			ordered = n.precedes(h.mark, m) || m.Request == nil && h.term < number
		}
		if !ordered || h.index < lacks || h.term > number || lacks <= c.Dialect.Bootstrap {
			continue
		}
		if c.retained(n, h, unbounded).index < lacks {
			continue
		}
		if !c.blamesSender(t, m, prev) {
			c.reportLost(n, h, lacks, m.Kind, position{})
		}
		return
	}
}

// rejectionProvesLoss reports whether a node can have no reason to reject an append other than lacking the entry at
// prev. Correct implementations also reject the first append of a term, every empty append, entries that they cannot
// write, and an append whose previous entry they have compacted.
func (c *Checker) rejectionProvesLoss(n *node, m *wire.Message, term, prev int64) bool {
	in, q := &n.inbox, m.Request
	compactable := in.compactable()
	if q != nil && q.Arrival == in.latest || q == nil && in.appends == 1 {
		compactable = in.compactableBefore
	}
	if n.led > 0 {
		compactable = max(compactable, c.committableBy(n))
	}
	empty := q != nil && len(q.Entries) == 0
	return prev > 0 && prev >= compactable && n.promised.term >= term &&
		(empty && n.acceptsEmpty || !empty && !c.FaultyDisks && !n.diskFailed)
}

// DiskFailed records that a file operation of a node has failed. It may then refuse entries until it restarts.
func DiskFailed(c *Checker, id raftdef.NodeID) {
	c.recording.add(func(c *Checker) { DiskFailed(c, id) })
	c.node(id).diskFailed = true
}

// committableBy returns the highest index that a node may have committed as a leader.
func (c *Checker) committableBy(n *node) int64 {
	if t := c.terms.find(n.led); t != nil && !c.membersVary() {
		return t.justified
	}
	return unbounded
}

// reportLost reports a missing entry. last is the end of the node's log, if the message shows it.
func (c *Checker) reportLost(n *node, h holding, index int64, in wire.Kind, last position) {
	kind, events, storage := entryDeleted, []uint64{h.event}, failure.Storage{}
	if h.boot < n.boot {
		kind, events, storage = entryForgotten, append(events, n.restarted), h.forgotten()
	}
	if last.index >= h.index && last.term > 0 && last.term < h.snapshot {
		storage.Class = failure.KeptConflict
		storage.Evidence = fmt.Sprintf("%v accepted a snapshot that ends at index %d of term %d, and kept its "+
			"conflicting entries of term %d", n.id, h.index, h.snapshot, last.term)
	}
	c.report(kind, failure.Fields{
		Node: n.id, Term: raftdef.Term(h.term), Index: raftdef.Index(index), Name: in.String(), Events: events,
		OtherEntryTerm: raftdef.Term(c.conflictAt(n, h, index)), Storage: storage,
	})
}

// conflictAt returns the term of another entry that a node had at an index before a holding, or 0. The node may have
// kept that entry instead of deleting the later one.
func (c *Checker) conflictAt(n *node, h holding, index int64) int64 {
	for _, earlier := range n.holdings {
		had := c.EntryTerm(earlier.term, index)
		if earlier.term < h.term && earlier.index >= index && had != 0 && had < c.EntryTerm(h.term, index) {
			return had
		}
	}
	return 0
}
