package raft

import (
	"time"

	"raftsim/raft/quorum"
)

// advanceCommit commits the entries that a majority has persisted, if the last of them is of the current term. An
// earlier term's entry can still be overwritten although a majority has it (§5.4.2, Figure 8; AdvanceCommitIndex in
// raft.tla). A leader that commits its own removal steps down here.
func (c *Core) advanceCommit(now time.Duration) {
	i := c.quorumMatch()
	if i > c.log.commit && c.log.term(i) == c.hard.Term {
		c.commit(i)
		if len(c.lead.reads) > 0 {
			c.confirmReads() // they may have waited for the term's first commit
		}
		if !c.members.allVoters || !c.members.votes {
			c.tendMembers(now)
		}
	}
}

// quorumMatch returns the highest index that a majority has persisted.
func (c *Core) quorumMatch() Index {
	if !c.members.allVoters {
		return reached(c, &c.indexes, func(f *follower) Index { return f.Match })
	}
	s := c.indexes[:len(c.lead.followers)] // fast path for the benchmark load-5-unbatched
	for k := range s {
		s[k] = c.lead.followers[k].Match
	}
	return quorum.Committed(s)
}

// commit raises commitIndex to i, in any role. It never falls, because the entries up to it may be applied already.
func (c *Core) commit(i Index) {
	if i <= c.log.commit {
		return
	}
	if c.role == Leader {
		c.lead.uncommittedBytes -= c.log.size(c.log.commit+1, i)
		c.lead.replicateIf(!c.members.allVoters) // learners wait for the commit
	}
	c.log.commit = i
}

// persistedEntries updates the matchIndex of a leader that is a member. It writes in parallel with its followers, so
// its copy counts only once it is durable (dissertation §10.2.1).
func (c *Core) persistedEntries(now time.Duration) {
	if self := &c.lead.followers[c.members.self]; c.durable.index > self.Match {
		self.Match = c.durable.index
		if self.Match > c.log.commit {
			c.advanceCommit(now)
		}
	}
}
