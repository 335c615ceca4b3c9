package raft

import (
	"fmt"
	"time"
)

// LeadsAlreadyError is returned if the target of a transfer, Node, is already the leader.
type LeadsAlreadyError struct{ Node NodeID }

func (e *LeadsAlreadyError) Error() string { return "raft: " + e.Node.String() + " leads already" }

// TransferLeadership transfers leadership to another voter (Raft dissertation §3.10). The leader rejects proposals,
// replicates its log to the target, and tells it to campaign. It aborts the transfer after an election timeout. The
// error is [ErrNotLeader], [ErrNotVoter], [ErrTransferring] or a [*LeadsAlreadyError], and means that nothing has
// changed.
func (c *Core) TransferLeadership(now time.Duration, to NodeID) error {
	k := c.members.place(to)
	switch {
	case c.role != Leader:
		return ErrNotLeader
	case k < 0:
		return fmt.Errorf("raft: cannot transfer leadership to %v, which is not a member of %v: %w",
			to, c.members.config, ErrNotVoter)
	case c.members.kinds[k]&voter == 0:
		return fmt.Errorf("raft: cannot transfer leadership to %v: %w", to, ErrNotVoter)
	case k == c.members.self:
		return &LeadsAlreadyError{to}
	case c.successor != None:
		return fmt.Errorf("raft: cannot transfer leadership to %v during a transfer to %v: %w",
			to, c.successor, ErrTransferring)
	}
	c.successor = to
	c.transferEnds = after(now, c.cfg.ElectionMax)
	c.hurry(k)
	return nil
}

// hurry tells the successor at place k to stand for election, once it has all there is.
func (c *Core) hurry(k int) {
	if c.peers[k].Match == c.log.last {
		c.endLease() // the other may win although nobody's promise has run out, now or when the message comes at last
		c.send(c.message(MsgTimeoutNow, c.members.ids[k]))
	}
}
