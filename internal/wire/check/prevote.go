package check

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// checkPreVote holds a request for a pre-vote to its sender's guarantees from before a restart.
func (c *Checker) checkPreVote(n *node, m *wire.Message) {
	// The request carries the sender's term or the next one, depending on the implementation.
	if p := n.promised; m.Term > 0 && m.Term < p.term && p.boot < n.boot {
		c.report(termForgotten, failure.Fields{
			Node: n.id, Peer: m.To, Term: raftdef.Term(m.Term), OtherTerm: raftdef.Term(p.term), Name: m.Kind.String(),
			Events: []uint64{p.event, n.restarted},
		})
	}
	c.checkPreVoteKeepsLog(n, m)
}

// checkPreVoteKeepsLog compares the end of a log, as a request for a pre-vote shows it, with the sender's
// acknowledgements from before its restart. A node that has lost entries is refused, so it may never campaign.
func (c *Checker) checkPreVoteKeepsLog(n *node, m *wire.Message) {
	last, known := lastOf(m)
	c.preVotesShowLogs = c.preVotesShowLogs || known && last.index > 0
	if !known || !c.preVotesShowLogs {
		return
	}
	for _, h := range slices.Backward(n.holdings) {
		if h.boot == n.boot {
			continue // the request may have been built before that acknowledgement
		}
		if held := c.retained(n, h, unbounded); held.index > c.Dialect.Bootstrap && last.behind(held) {
			c.reportLost(n, h, held.index, wire.PreVote, last)
			return
		}
	}
}
