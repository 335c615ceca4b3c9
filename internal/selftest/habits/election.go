package main

import (
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

func (c *core) restartTimer() {
	c.elapsed, c.timeout = 0, c.host.ElectionTicks+int(c.host.Draw("timeout", uint64(c.host.ElectionTicks)))
}

func (c *core) checksQuorum() bool { return c.has(checkQuorum) && c.host.CheckQuorum }

func (c *core) hearsLeader() bool {
	return c.role == raftdef.Leader || c.leader != 0 && c.elapsed < c.host.ElectionTicks
}

// Campaign implements [subject.Core].
func (c *core) Campaign() error {
	c.timeOut()
	return nil
}

func (c *core) timeOut() {
	if !c.has(preVote) || !c.host.PreVote || len(c.host.Voters) == 1 {
		c.campaign()
		return
	}
	c.become(raftdef.PreCandidate, c.term, 0)
	c.restartTimer()
	c.votes = map[uint64]bool{c.host.ID: true}
	c.requestVotes(raftdef.MsgRequestPreVote, c.term+1)
}

func (c *core) campaign() {
	c.become(raftdef.Candidate, c.term+1, 0)
	c.restartTimer()
	c.vote, c.votes = c.host.ID, map[uint64]bool{}
	c.send(c.host.ID, subject.RPC{Kind: raftdef.MsgVoteReply}) // arrives once the vote is durable
	c.requestVotes(raftdef.MsgRequestVote, c.term)
}

func (c *core) requestVotes(kind raftdef.MessageKind, term raftdef.Term) {
	c.sinceSent = 0
	for _, id := range c.host.Voters {
		if _, answered := c.votes[id]; !answered && id != c.host.ID {
			c.send(id, subject.RPC{Kind: kind, Index: c.last(), LogTerm: c.termAt(c.last())}).Term = term
		}
	}
}

func (c *core) upToDate(m *message) bool {
	term := c.termAt(c.last())
	return m.LogTerm > term || m.LogTerm == term && m.Index >= c.last()
}

func (c *core) handlePreVote(m *message) {
	grant := m.Term > c.term && !c.hearsLeader() && c.upToDate(m)
	reply := c.send(m.From, subject.RPC{Kind: raftdef.MsgPreVoteReply, Refused: !grant})
	if grant {
		reply.Term = m.Term
	}
}

func (c *core) handleVote(m *message) {
	grant := m.Term == c.term && (c.vote == 0 || c.vote == m.From) && c.upToDate(m)
	if grant {
		c.vote = m.From
		c.restartTimer()
	}
	c.send(m.From, subject.RPC{Kind: raftdef.MsgVoteReply, Refused: !grant})
}

func (c *core) countVote(m *message) {
	role, term, win := raftdef.Candidate, c.term, c.lead
	if m.Kind == raftdef.MsgPreVoteReply {
		role, term, win = raftdef.PreCandidate, c.term+1, c.campaign
	}
	if c.role != role || m.Term != term {
		return
	}
	c.votes[m.From] = !m.Refused
	granted := 0
	for _, id := range c.host.Voters {
		if c.votes[id] {
			granted++
		}
	}
	if 2*granted > len(c.host.Voters) {
		win()
	} else if c.has(concedes) && 2*(len(c.votes)-granted) > len(c.host.Voters) {
		c.become(raftdef.Follower, c.term, 0)
	}
}
