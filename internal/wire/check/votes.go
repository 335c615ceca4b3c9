package check

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file checks that a node votes once per term, also across a restart (Raft paper §5.2, Figure 2).

var voteForgotten = failure.Define(failure.Kind{
	Check: durablePromises, Code: "two-votes-across-restart", About: failure.Votes | failure.Disk,
	Rule:   failure.RulePersistVote,
	Detail: "{node} voted for {peer} in term {term}, restarted, and voted for {other} in the same term",
	Summary: "{node} forgets its vote for {peer} in a restart, and votes for {other} in term {term} too " +
		"(paper Figure 2)",
})

// VoteForLeader is a second vote that can elect no second leader. A node that has cleared its vote sends the same
// message, and only a third candidate tells the two apart. That takes [RivalNodes] nodes, because a majority without
// the two other candidates must have elected the leader.
var VoteForLeader = failure.Define(failure.Kind{
	Check: durablePromises, Code: "second-vote-for-leader", About: failure.Votes,
	Rule: "in Raft, votedFor changes only with the term or with a granted vote, and not with an append (paper Figure 2)",
	Detail: "{node} voted for {peer} in term {term}, and then for {other}, which it already knew as that term's " +
		"leader; this departs from Figure 2, but is harmless as long as {node} refuses every other candidate",
})

// RivalNodes is the smallest cluster in which a third candidate can ask a defeated one for its vote.
const RivalNodes = 5

// vote is a node's latest vote in a term.
type vote struct {
	candidate  raftdef.NodeID
	boot, disk int
	// durable is false for a candidate's own vote until it leads: a request may leave before that vote is written.
	durable bool
	// sent is the message that has made the vote binding.
	sent mark
	// events has the first event for each candidate that the node voted for.
	events []uint64
}

// GrantedEarlierTerm is the failure of a voter that does not compare the term of a request with its own.
var GrantedEarlierTerm = failure.Define(failure.Kind{
	Check: monotonic, Code: "vote-for-earlier-term", Rule: failure.RuleStaleTerm,
	Detail:  "{node} granted {peer} a vote for term {term}, although it was in term {other_term}",
	Summary: "{node} votes for {peer} in term {term} after it has reached term {other_term} (paper §5.1)",
})

// grants checks a granted vote.
func (c *Checker) grants(n *node, m *wire.Message) {
	number, ok := answeredTerm(m)
	t := c.terms.find(number)
	if !ok || t == nil || t.peer(m.To).campaign == nil {
		return
	}
	// A second vote that comes with a later term was cast in that term, where the node was free to vote. The later term
	// alone proves nothing, because a node may read it after the vote.
	if v := &t.peer(n.id).vote; m.Term > number && v.binds(n) && v.candidate != m.To {
		was := failure.TwoVotes
		if v.boot < n.boot {
			was = voteForgotten
		}
		c.report(GrantedEarlierTerm, failure.Formerly(failure.Fields{
			Node: n.id, Peer: m.To, Term: raftdef.Term(number), OtherTerm: raftdef.Term(m.Term),
			Events: slices.Concat(v.events, c.election(t, m.To)),
		}, was), n.id, m.To)
	} else {
		c.checkVote(n, t, m.To, true)
	}
	asked := t.peer(m.To).campaign
	last, known := asked.last, asked.known
	if m.Request != nil {
		last, known = lastOf(m.Request)
	}
	if known {
		c.checkUpToDate(n, t, m.To, last)
	} else if !c.Dialect.Fields[wire.Vote].All(wire.HasIndex) {
		c.checkBlindVote(n, t, c.node(m.To))
	}
}

// binds reports whether the node has cast the vote and must still remember it.
func (v *vote) binds(n *node) bool {
	return v.candidate != raftdef.None && v.disk == n.disk && (v.durable || v.boot == n.boot)
}

func (c *Checker) checkVote(n *node, t *term, candidate raftdef.NodeID, durable bool) {
	v := &t.peer(n.id).vote
	binding := v.binds(n)
	if binding && v.candidate == candidate {
		if durable && !v.durable {
			v.durable, v.sent = true, c.mark(n, t.number)
		}
		return
	}
	if binding {
		kind, events := failure.TwoVotes, slices.Concat(v.events, c.election(t, v.candidate), c.election(t, candidate))
		var storage failure.Storage
		if v.boot < n.boot {
			kind, events, storage = voteForgotten, append(events, n.restarted), v.sent.forgotten()
		}
		f := failure.Fields{
			Node: n.id, Peer: v.candidate, Other: candidate, Term: raftdef.Term(t.number), Events: events, Storage: storage,
		}
		knownLeader := t.leader == candidate && !t.disputed && candidate != n.id && t.peer(n.id).reached
		if knownLeader && kind == failure.TwoVotes && c.Warn != nil {
			f.Events = evidence(append(f.Events, c.event))
			c.Warn(VoteForLeader, failure.Formerly(f, kind))
		} else {
			c.report(kind, f, n.id, v.candidate, candidate)
		}
	}
	if len(v.events) < maxHistory {
		v.events = append(v.events, c.event)
	}
	v.candidate, v.boot, v.disk, v.durable = candidate, n.boot, n.disk, durable
	v.sent = c.mark(n, t.number)
}
