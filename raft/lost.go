package raft

import (
	"errors"
	"time"
)

// A follower that comes back with an older copy of its disk, or without the end of its log, does not know what it has acknowledged. Its
// leader does. Nobody can rely on such a node: it may have forgotten a vote as well.

// ErrForgotten is returned when a node has lost entries that it acknowledged. The node is either a follower, which the
// leader then stops counting, or this node, as reported by its leader. It must be wiped and added again.
var ErrForgotten = errors.New("raft: the node has lost acknowledged entries: wipe it and add it again")

// suspect looks at the refusal of an entry that the member at a place has acknowledged. An answer that is late can be such. So the leader
// begins a round, and an answer to what it sent in that round, or later, cannot be late.
func (c *Core) suspect(now time.Duration, from int, r *AppendReply) error {
	p := &c.peers[from]
	if p.suspected == 0 || p.suspectedAt != p.Match {
		c.nextRound(now) // which heartbeats carry
		p.suspected, p.suspectedAt, p.suspectedTerm = c.reads.round, p.Match, 0
		if p.Match >= c.log.base {
			p.suspectedTerm = c.log.term(p.Match) // the log may be compacted before the answer comes
		}
		return nil
	}
	if r.Round < p.suspected {
		return nil
	}
	p.forgotten = p.Match
	p.Match = 0 // it counts for no entry that is still to be committed
	return ErrForgotten
}

// remind tells the member at place k that it has lost entries. Late messages of an earlier leader may have made its log longer since, so the
// message names the term of the last entry that it had acknowledged.
func (c *Core) remind(k int) {
	p := &c.peers[k]
	m := c.message(MsgAppendEntries, c.members.ids[k])
	m.Append.Round, m.Append.Acknowledged = c.reads.round, p.forgotten
	if p.suspectedTerm != 0 {
		m.Append.PrevIndex, m.Append.PrevTerm = p.forgotten, p.suspectedTerm
	}
	c.send(m)
}

// hasForgotten says whether a leader is right that this node has acknowledged entries that it does not hold: its log ends before them, or has
// others there, from before. One that is not the member its configuration names has acknowledged nothing.
func (c *Core) hasForgotten(a *AppendEntries) bool {
	other := a.PrevIndex == a.Acknowledged && a.PrevIndex >= c.log.base && !c.log.holds(a.PrevIndex, a.PrevTerm)
	return (a.Acknowledged > c.log.last || other) && c.members.self >= 0
}
