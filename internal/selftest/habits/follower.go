package main

import (
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// follow handles a leader's message.
func (c *core) follow(m *message) error {
	if m.Term < c.term {
		c.send(m.From, subject.RPC{Kind: raftdef.MsgAppendReply, Refused: true})
		return nil
	}
	c.become(raftdef.Follower, m.Term, m.From)
	c.restartTimer()
	if c.has(votesForLeader) && c.vote == 0 {
		c.vote = m.From
	}
	switch {
	case m.Kind == raftdef.MsgInstallSnapshot:
		return c.receiveChunk(m)
	case m.Bare: // the leader has limited the commit index to this node's match index
		c.learnCommit(m.Commit)
		c.acknowledge(0).Bare = true
	case c.matches(m.Index, m.LogTerm):
		c.merge(m.Entries)
		end := m.Index + raftdef.Index(len(m.Entries))
		c.learnCommit(min(m.Commit, end))
		c.acknowledge(end)
	default:
		reply := c.send(m.From, subject.RPC{Kind: raftdef.MsgAppendReply, Refused: true})
		reply.Rejected, reply.Hint = m.Index, c.hint(m.Index)
		if c.has(dropsConflict) {
			c.truncate(m.Index - 1)
		}
	}
	return nil
}

// learnCommit records that the log is committed up to an index, and commits as much as the habits allow.
func (c *core) learnCommit(i raftdef.Index) {
	c.announced = max(c.announced, i)
	i = c.announced
	if c.has(durableCommit) {
		i = min(i, c.durable)
	}
	c.commit = max(c.commit, i)
}

func (c *core) acknowledge(i raftdef.Index) *message {
	return c.send(c.leader, subject.RPC{Kind: raftdef.MsgAppendReply, Index: i})
}

func (c *core) hint(rejected raftdef.Index) raftdef.Index {
	if rejected > c.last() {
		return c.last()
	}
	if !c.has(conflictTerm) {
		return c.commit
	}
	i := rejected - 1
	for i > c.base && c.termAt(i) == c.termAt(rejected) {
		i--
	}
	return i
}
