package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(60, earlierTerms, rule.Rule{
	Name: rule.EarlierTerm, Title: "earlier terms are refused", Area: rule.Elections, Section: "§5.1", Nodes: 3,
	Needs: rule.Messages,
	About: "A deposed leader's appends reach a voter, and a follower of its successor. An outdated " +
		"vote request reaches a node without a vote.",
	Check: "election-safety", Code: "two-leaders", Statements: []string{failure.RuleStaleTerm},
},
	requires(either(onWire("monotonic", (*forgery).accept), byTest(acceptedEarlierTerm, noticesOutdatedAck)),
		outdatedAtVoter, outdatedAtFollower),
	requires(byTest(grantedEarlierTerm, noticesOutdatedGrant), outdatedVote),
)

const (
	outdatedAtVoter    = "outdated append(s) reached a voter"
	outdatedAtFollower = "outdated append(s) reached a follower of the new leader"
	outdatedVote       = "outdated vote request(s) reached a node that had not voted"
)

var grantedEarlierTerm = failure.Define(failure.Kind{
	Check: "monotonic", Code: "vote-for-earlier-term", Rule: failure.RuleStaleTerm,
	Detail:  "{node} granted {peer} a vote for term {term}, although it was in term {other_term}",
	Summary: "{node} votes for {peer} in term {term} after it has reached term {other_term} (paper §5.1)",
})

var acceptedEarlierTerm = failure.Define(failure.Kind{
	Check: "monotonic", Code: "accepted-from-earlier-term", Rule: failure.RuleStaleTerm,
	Detail: "{node} acknowledged {peer}'s append of term {term}, although it was in term {other_term}",
})

func earlierTerms(d *tester) {
	const unanswered = "the node did not answer that request"
	d.try(appendAfterVote, unanswered, outdatedAtVoter)
	d.try(appendAfterSuccessor, unanswered, outdatedAtFollower)
	d.try(outdatedVoteRequest, unanswered, outdatedVote)
	if d.Trace().recording != nil && !d.Trace().paired { // such nodes drop the request, or get a later one before it
		d.cannot(unanswered, outdatedVote)
	}
}

// appendAfterVote delivers the leader's entry to a node that has just voted in the next term. Its log still matches.
func appendAfterVote(d *tester) {
	old := d.settle()
	if old == raft.None {
		return
	}
	from, v := d.Trace().mark(), openElection(d, old, d.others(old), 1)
	if v == nil {
		return
	}
	voters := without(d.voters(), old, v.candidates[0])
	d.pace(evenClock, old)
	d.startWrites(old, 1)
	d.crawl(old)
	d.only(requestsOf(v.candidates[0], voters...), preVotesOf(v.candidates[0]))
	d.runFor(d.moment(), voters...)
	d.only(func(m *wire.Message) bool { return m.From == old })
	d.runFor(d.moment(), voters...)
	checkOutdatedAppends(d, from)
	d.tally(from, outdatedMessage)
}

// appendAfterSuccessor delivers a deposed leader's entries to its successor and to their followers.
func appendAfterSuccessor(d *tester) {
	v := diverge(d, d.settle(), 1)
	if v == nil {
		return
	}
	from := d.Trace().mark()
	d.only(within(v.rest...), func(m *wire.Message) bool { return m.From == v.old })
	d.runFor(d.heartbeats(2), v.old)
	checkOutdatedAppends(d, from)
	d.tally(from, outdatedMessage)
}

// outdatedVoteRequest lets the old leader learn from a reply of a term that is two ahead, in which it has no vote. A
// request of the term in between then reaches it.
func outdatedVoteRequest(d *tester) {
	old := d.settle()
	if old == raft.None {
		return
	}
	from, v := d.Trace().mark(), openElection(d, old, d.others(old), 2)
	if v == nil {
		return
	}
	late, ahead := v.candidates[0], v.candidates[1]
	// The old leader must not hear of the requests yet. A pre-vote may be queued behind the one between the rivals.
	rest := without(d.voters(), old)
	rivals := func(m *wire.Message) bool { return within(late, ahead)(m) && m.Term <= v.term }
	d.only(func(m *wire.Message) bool {
		return within(rest...)(m) && (preVotesOf(ahead)(m) || rivals(m))
	})
	d.pace(evenClock, ahead)
	if !d.until(d.timeouts(4), func() bool { return d.Trace().Node(ahead).term > v.term }) {
		return
	}
	d.crawl(ahead)
	d.only(func(m *wire.Message) bool { return within(old, ahead)(m) && m.Kind != wire.Vote })
	d.runFor(d.heartbeats(1), old)
	asked := d.Trace().mark()
	d.only(requestsOf(late, old), preVotesOf(late))
	d.runFor(d.moment(), old)
	// Nothing else has reached the voter meanwhile, so the term in its reply is the one that it had before.
	for _, e := range d.Trace().since(asked, func(e *event) bool { return e.deliveredTo(old, wire.Vote) }) {
		if reply := d.Trace().reply(e); reply != nil && grantsOutdated(d.Trace(), e, reply) && !d.Over() {
			d.fail(grantedEarlierTerm, failure.Fields{
				Node: old, Peer: late, Term: raft.Term(e.Term), OtherTerm: raft.Term(reply.Term),
			})
		}
	}
	d.tally(from, outdatedMessage)
}

// checkOutdatedAppends covers replies that do not name their requests. The wire checks cannot tell which append such
// a reply accepts, and a node's state shows that only to the refinement check, which some subjects waive.
func checkOutdatedAppends(d *tester, from mark) {
	outdated := func(e *event) bool { return e.deliveredTo(e.To, wire.Append) && e.Term < e.node.term }
	for _, e := range d.Trace().since(from, outdated) {
		accepts := func(reply *event) bool { return answers(reply, e) && acceptsOutdated(d.Trace(), e, reply) }
		if !d.Over() && d.Trace().first(e.place, accepts) != nil {
			d.fail(acceptedEarlierTerm, failure.Fields{
				Node: e.To, Peer: e.From, Term: raft.Term(e.Term), OtherTerm: raft.Term(e.node.term),
			})
		}
	}
}

// acceptsOutdated reports whether a reply acknowledges an entry that its leader has delivered only too late. It needs
// an index in the reply, because etcd's raft announces its term with a success that has none.
func acceptsOutdated(t *trace, request, reply *event) bool {
	index := reply.acknowledges()
	if t.paired || index <= request.Index || index > request.End() || t.Node(request.From).term != request.Term {
		return false
	}
	return t.first(0, func(e *event) bool {
		timely := e.delivered && e.From == request.From && e.To == request.To && e.Term >= e.node.term
		return timely && e.Kind.FromLeader() && e.End() >= index
	}) == nil
}

// noticesOutdatedAck answers an outdated append like the latest one that a node has acknowledged.
func noticesOutdatedAck(d *tester, request *event) bool {
	model := d.Trace().last(request.place, func(e *event) bool {
		return e.Kind == wire.AppendReply && e.acknowledges() > 0
	})
	acknowledge := func(m *wire.Message) { m.Index = request.End() }
	return model != nil && acceptsOutdated(d.Trace(), request, model.altered(acknowledge))
}

// grantsOutdated reports whether a reply grants a request of an earlier term. If replies do not name their requests,
// the sender of the request must not have reached the reply's term.
func grantsOutdated(t *trace, request, reply *event) bool {
	return reply.OK && reply.Term > request.Term && (t.paired || t.Node(request.From).term < reply.Term)
}

// noticesOutdatedGrant turns the refusal of a request into a vote.
func noticesOutdatedGrant(d *tester, request *event) bool {
	granted := d.Trace().reply(request).altered(func(m *wire.Message) { m.OK = m.Has.All(wire.HasOK) })
	return grantsOutdated(d.Trace(), request, granted)
}

// outdatedMessage classifies a request that its receiver can refuse only because of its term.
func outdatedMessage(t *trace, e *event) string {
	n := &e.node
	switch {
	case !e.delivered || e.Kind != wire.Vote && !e.Kind.FromLeader() || !t.handled(e):
	case e.Kind == wire.Vote:
		// A node that has shown no message in its term has not voted in it.
		if reply := t.reply(e); reply != nil && reply.Term > max(e.Term, n.term) && upToDate(t, e) {
			return outdatedVote
		}
	case e.Term >= n.term || n.vote == e.To:
	case n.heard:
		return outdatedAtFollower
	case n.vote != raft.None:
		return outdatedAtVoter
	}
	return ""
}
