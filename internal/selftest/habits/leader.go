package main

import (
	"slices"

	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// follower is a leader's view of another node.
type follower struct {
	id          uint64
	next, match raftdef.Index
	// streaming is set while a pipeline advances next without waiting for replies.
	streaming bool
	// active is set if the node has replied since the last quorum check.
	active   bool
	outgoing transfer
}

func (c *core) follower(id uint64) *follower {
	return c.followers[slices.IndexFunc(c.followers, func(f *follower) bool { return f.id == id })]
}

func (c *core) lead() {
	c.become(raftdef.Leader, c.term, c.host.ID)
	c.followers, c.durable, c.elapsed, c.sinceSent = nil, 0, 0, 0
	prev := c.last()
	if c.has(nextAfterCommit) {
		prev = c.commit
	}
	for _, id := range c.host.Voters {
		if id != c.host.ID {
			c.followers = append(c.followers, &follower{id: id, next: prev + 1})
		}
	}
	if !c.has(withoutNoOp) && (!c.has(lazyNoOp) || c.commit < c.last()) {
		c.entries = append(c.entries, raftdef.Entry{Index: c.last() + 1, Term: c.term})
	}
	c.broadcast()
}

// Propose implements [subject.Core].
func (c *core) Propose(command []byte) error {
	if c.role != raftdef.Leader {
		return raftdef.ErrNotLeader
	}
	entry := raftdef.Entry{Index: c.last() + 1, Term: c.term, Kind: raftdef.EntryCommand, Data: command}
	c.entries, c.changed, c.held = append(c.entries, entry), true, true
	if !c.has(readyBatches) {
		c.broadcast()
	}
	return nil
}

func (c *core) tickLeader() {
	if c.checksQuorum() && c.elapsed >= c.host.ElectionTicks {
		active := 1
		for _, f := range c.followers {
			if f.active {
				active++
			}
			f.active = false
		}
		c.elapsed = 0
		if 2*active <= len(c.host.Voters) {
			c.become(raftdef.Follower, c.term, 0)
			return
		}
	}
	if c.sinceSent < c.host.HeartbeatTicks {
		return
	}
	c.sinceSent = 0
	for _, f := range c.followers {
		if c.has(bareHeartbeats) {
			c.send(f.id, subject.RPC{Kind: raftdef.MsgAppendEntries, Commit: min(c.commit, f.match)}).Bare = true
		} else {
			c.replicate(f)
		}
	}
}

// broadcast sends an append to each follower that needs no snapshot.
func (c *core) broadcast() {
	c.held = false
	for _, f := range c.followers {
		if f.next > c.base {
			c.replicate(f)
		}
	}
}

func (c *core) replicate(f *follower) {
	prev, end := f.next-1, c.last()
	switch {
	case prev < c.base:
		c.sendChunk(f)
		return
	case c.has(smallAppends):
		end = min(end, prev+fewEntries)
	case !c.has(wholeTail):
		end = min(end, prev+usualEntries)
	}
	c.send(f.id, subject.RPC{
		Kind: raftdef.MsgAppendEntries, Index: prev, LogTerm: c.termAt(prev), Entries: c.between(prev, end),
		Commit: c.commit,
	})
	if f.streaming {
		f.next = end + 1
	}
}

func (c *core) handleReply(f *follower, m *message) {
	f.active = true
	resend := false
	switch t := &f.outgoing; {
	case m.Bare:
		resend = f.match < c.last()
	case m.Kind == raftdef.MsgInstallReply:
		if m.Index == t.index && m.Offset != t.offset {
			t.offset, resend = m.Offset, true
		}
	case m.Refused:
		if m.Rejected > f.match && (f.streaming || m.Rejected == f.next-1) {
			f.next, f.streaming, resend = m.Rejected, false, true
			if !c.has(stepBack) {
				f.next = max(f.match, m.Hint) + 1
			}
		}
	case m.Index > f.match:
		f.match, f.next, f.streaming = m.Index, max(f.next, m.Index+1), c.has(pipeline)
		c.advanceCommit()
		resend = f.next <= c.last()
	}
	if resend {
		c.replicate(f)
	}
}

// Persisted implements [subject.Persister].
func (c *core) Persisted(durable raftdef.Index) {
	c.durable = durable
	c.learnCommit(0)
	if c.role == raftdef.Leader {
		c.advanceCommit()
	}
}

func (c *core) advanceCommit() {
	stored := []raftdef.Index{c.durable}
	for _, f := range c.followers {
		stored = append(stored, f.match)
	}
	slices.Sort(stored)
	if i := stored[(len(stored)-1)/2]; i > c.commit && c.termAt(i) == c.term {
		c.commit, c.changed = i, true
		if c.has(commitNotice) {
			c.broadcast()
		}
	}
}
