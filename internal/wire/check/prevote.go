package check

import (
	"slices"

	"raftsim/internal/wire"
)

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
			c.reportLost(n, h, held.index, wire.PreVote)
			return
		}
	}
}
