package check

import "raftsim/internal/wire"

// PreVoteFitsLog reports whether a pre-vote shows a log that has all entries which its sender must hold by now.
func (c *Checker) PreVoteFitsLog(m *wire.Message) bool {
	last, known := lastOf(m)
	if !known {
		return true
	}
	_, _, lacks := c.ahead(c.node(m.From), last, unbounded, unbounded)
	return !lacks
}

// CheckFreshPreVote compares the log end in a pre-vote with all that its sender has received and acknowledged. A
// pre-vote starts no term, so the messages alone do not order it after an acknowledgement of the same boot. The caller
// must know that it was built later.
func (c *Checker) CheckFreshPreVote(event uint64, m *wire.Message) {
	c.event = event
	n := c.node(m.From)
	last, known := lastOf(m)
	if !known {
		return
	}
	if h, held, ok := c.ahead(n, last, unbounded, unbounded); ok {
		c.reportLost(n, h, held.index, m.Kind, position{})
	}
	c.checkClaim(n, &term{number: m.Term}, last)
}
