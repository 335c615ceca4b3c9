package trial

import (
	"fmt"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

const (
	// unstableLeaders is the number of leaders from which a fault-free cluster counts as unable to keep one.
	unstableLeaders = 5
	// hopelessTerms is the number of terms with answered vote requests after which waiting longer only costs CPU time.
	hopelessTerms = 1000
)

// consensus counts the steps of Raft that a trial's messages show, so that a failed start-up can name the first step
// that is missing.
type consensus struct {
	requests, replies, granted int
	// firstTerm and lastTerm are the terms of the first and the latest vote request.
	firstTerm, lastTerm int64
	// answeredTerms counts the terms in which a vote request was answered, and answeredTerm is the highest.
	answeredTerms int
	answeredTerm  int64
	// leaders counts the terms in which a leader has sent a message, and leaderTerm is the highest.
	leaders    int
	leaderTerm int64
	// withEntries counts the appends that carry entries, and accepted and rejected the replies to any append.
	withEntries, accepted, rejected int
	// candidate is the first node that asked for a vote in candidateTerm, the highest term with such a request.
	candidate     raftdef.NodeID
	candidateTerm int64
	// splits counts the terms with several candidates and no leader, and splitTerm is the highest.
	splits    int
	splitTerm int64
	// isolated is a node whose vote requests reach no other node, or [raftdef.None].
	isolated raftdef.NodeID
}

func (c *consensus) sent(m *wire.Message) {
	c.countSplits(m)
	switch {
	case m.Kind == wire.Vote || m.Kind == wire.PreVote:
		if c.requests == 0 {
			c.firstTerm = m.Term
		}
		c.requests++
		c.lastTerm = m.Term
	case m.Kind == wire.VoteReply || m.Kind == wire.PreVoteReply:
		c.replies++
		if m.Term > c.answeredTerm {
			c.answeredTerms++
			c.answeredTerm = m.Term
		}
		if m.OK {
			c.granted++
		}
	case m.Kind.FromLeader():
		if c.leaders == 0 || m.Term > c.leaderTerm {
			c.leaders++
			c.leaderTerm = m.Term
		}
		if len(m.Entries) > 0 {
			c.withEntries++
		}
	case m.Kind == wire.AppendReply && m.OK:
		c.accepted++
	case m.Kind == wire.AppendReply:
		c.rejected++
	}
}

func (c *consensus) countSplits(m *wire.Message) {
	switch {
	case m.Kind.FromLeader() && m.Term == c.splitTerm && m.Term > c.leaderTerm: // one of the rivals has won
		c.splits--
	case m.Kind != wire.Vote || m.From == c.isolated || m.Term <= max(c.leaderTerm, c.splitTerm):
	case m.Term > c.candidateTerm:
		c.candidate, c.candidateTerm = m.From, m.Term
	case m.Term == c.candidateTerm && m.From != c.candidate:
		c.splits, c.splitTerm = c.splits+1, m.Term
	}
}

// hopeless reports whether nodes that reach each other have gone through very many elections.
func (c *consensus) hopeless() bool { return c.answeredTerms >= hopelessTerms }

// missingStep says how far the cluster has come, or returns "" if no message was decoded. It states only what the
// messages show, because the problem may also be the client's.
func (c *consensus) missingStep() string {
	requests := fmt.Sprintf("%d vote requests in terms %d to %d", c.requests, c.firstTerm, c.lastTerm)
	if c.firstTerm == c.lastTerm {
		requests = fmt.Sprintf("%d vote requests, all in term %d,", c.requests, c.lastTerm)
	}
	switch {
	case c.leaders >= unstableLeaders:
		return fmt.Sprintf("no leader lasts: there were %d, up to term %d", c.leaders, c.leaderTerm)
	case c.leaders > 0 && c.accepted == 0 && c.rejected > 0:
		return fmt.Sprintf("a leader was elected, but the followers have rejected all its appends (%d)", c.rejected)
	case c.leaders > 0 && c.withEntries == 0:
		return "a leader was elected, but it has sent no entry"
	case c.leaders > 0:
		return fmt.Sprintf("a leader was elected, and has sent %d appends with entries; followers have accepted %d "+
			"appends and rejected %d", c.withEntries, c.accepted, c.rejected)
	case c.requests == 0:
		return ""
	case c.replies == 0:
		return "no leader was elected: " + requests + " got no reply"
	case c.granted == 0:
		return "no leader was elected: " + requests + " got only refusals"
	}
	return fmt.Sprintf("no leader has sent an append, although %s got %d votes", requests, c.granted)
}
