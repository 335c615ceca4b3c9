package check

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file checks that a term has one leader, elected by a majority (Raft paper §5.2).

// campaign is a node's request for votes in one term.
type campaign struct {
	mark
	// last is the end of the candidate's log. It is known if every request of the term gave the same one.
	last  position
	known bool
	// commit is a commit index that the candidate certainly had.
	commit int64
}

func lastOf(request *wire.Message) (last position, known bool) {
	return position{request.Index, request.LogTerm}, request.Has.All(wire.HasIndex)
}

// campaigns checks a vote request.
func (c *Checker) campaigns(n *node, m *wire.Message) {
	n.campaigned = max(n.campaigned, m.Term)
	t := c.terms.get(m.Term)
	if t == nil {
		return
	}
	p := t.peer(n.id)
	last, known := lastOf(m)
	switch old := p.campaign; {
	case old == nil:
		p.campaign = &campaign{mark: c.mark(n, t.number), last: last, known: known}
		if n.aware.term < t.number {
			p.campaign.commit = n.aware.commit
		}
	case old.last != last:
		old.known = false
	case old.boot == n.boot:
		return
	}
	c.checkVote(n, t, n.id, false)
	if known {
		c.checkCandidateKeepsLog(n, t, last)
		c.checkClaim(n, t, last)
	}
}

// countVote credits a candidate with a delivered reply that may be a vote.
func (c *Checker) countVote(m *wire.Message) {
	number, ok := answeredTerm(m)
	t := c.terms.find(number)
	if !ok || t == nil || t.peer(m.To).campaign == nil {
		t = c.terms.find(c.node(m.To).campaigned)
	}
	if t == nil {
		return
	}
	if p := t.peer(m.To); !slices.Contains(p.supporters, m.From) {
		p.supporters = append(p.supporters, m.From)
	}
}

// checkLeader checks a node that acts as the leader of t, and reports whether it is the only one.
func (c *Checker) checkLeader(n *node, t *term) bool {
	switch {
	case t.disputed || t.leader == n.id:
		return !t.disputed
	case t.leader != raftdef.None:
		t.disputed = true
		events := slices.Concat([]uint64{t.elected}, c.election(t, t.leader), c.election(t, n.id))
		c.report(failure.TwoLeaders, failure.Fields{
			Node: t.leader, Peer: n.id, Term: raftdef.Term(t.number), OtherTerm: n.ledOnFrom(t), Events: events,
		}, t.leader, n.id)
		return false
	}
	t.leader, t.elected = n.id, c.event
	if won := t.peer(n.id).campaign; won != nil && won.known && won.boot == n.boot {
		t.campaign = won
		if last := won.last; last.index > 0 && last.term > 0 && !c.Dialect.LastIndexInexact {
			c.learnSent(t, span{last.term, last.index, last.index, won.event})
		}
	}
	c.checkMajority(t)
	if n.campaigned == t.number {
		n.won = t.number
	}
	c.checkVote(n, t, n.id, true)
	c.checkElectedWithCommitted(t)
	return true
}

// decodes reports whether a kind of reply is recognized at all. Otherwise its absence proves nothing.
func (c *Checker) decodes(reply wire.Kind) bool { return c.Dialect.Fields[reply] != 0 }

func (c *Checker) checkMajority(t *term) {
	if !c.QuorumsChecked() || !c.Dialect.Fields[wire.Vote].All(wire.HasTerm) || !c.decodes(wire.VoteReply) {
		return
	}
	var last int64
	if t.campaign != nil && !c.Dialect.LastIndexInexact {
		last = t.campaign.last.index
	}
	supporters := t.peer(t.leader).supporters
	voted := func(id raftdef.NodeID) bool { return id == t.leader || slices.Contains(supporters, id) }
	if voters, ok := c.quorum(t, last, voted); !ok {
		group := those(voters, voted)
		c.report(failure.MinorityLeader, failure.Fields{
			Node: t.leader, Term: raftdef.Term(t.number), Voters: voters, Group: group,
			Count: uint64(len(group)), Limit: uint64(len(voters)), Events: c.election(t, t.leader),
			OtherTerm: c.node(t.leader).ledOnFrom(t),
		})
	}
}

// ledOnFrom returns the earlier term that a node has led, if it has not campaigned since and now leads t. Otherwise it
// returns 0.
func (n *node) ledOnFrom(t *term) raftdef.Term {
	if n.campaigned < t.number && n.campaigned == n.won {
		return raftdef.Term(n.won)
	}
	return 0
}

// election returns the events in which a candidate asked for votes and in which its supporters granted them.
func (c *Checker) election(t *term, candidate raftdef.NodeID) []uint64 {
	var events []uint64
	p := t.peer(candidate)
	if p.campaign != nil {
		events = append(events, p.campaign.event)
	}
	for _, id := range p.supporters {
		events = append(events, t.peer(id).vote.events...)
	}
	return events
}
