package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
)

var _ = situation.Define(60, earlierTerms, rule.Rule{
	Name: rule.EarlierTerm, Title: "earlier terms are refused", Area: rule.Elections, Section: "§5.1", Nodes: 3,
	Needs: rule.Messages,
	About: "A deposed leader's appends reach a voter, its successor, and a follower of that. An outdated " +
		"vote request reaches a node without a vote.",
	Check: "election-safety", Code: "two-leaders", Statements: []string{failure.RuleStaleTerm},
	Symptoms: []string{"leader-append-only", "refinement/leader-loses-entry", "refinement/leader-appends-other-term"},
},
	situation.Requires(acceptedOutdated, outdatedAtVoter, outdatedAtFollower),
	situation.Requires(situation.ByTest(check.GrantedEarlierTerm, noticesOutdatedGrant), outdatedVote),
	situation.Requires(acceptedOutdated, outdatedAtWinner),
)

var acceptedOutdated = situation.Either(situation.OnWire("monotonic", (*situation.Forgery).Accept),
	situation.ByTest(acceptedEarlierTerm, noticesOutdatedAck))

const (
	outdatedAtVoter    = "outdated append(s) reached a voter"
	outdatedAtFollower = "outdated append(s) reached a follower of the new leader"
	outdatedVote       = "outdated vote request(s) reached a node that had not voted"
	outdatedAtWinner   = "outdated append(s) reached a leader before its first commit"
)

var acceptedEarlierTerm = failure.Define(failure.Kind{
	Check: "monotonic", Code: "accepted-from-earlier-term", Rule: failure.RuleStaleTerm,
	Detail: "{node} acknowledged {peer}'s append of term {term}, although it was in term {other_term}",
})

func earlierTerms(d *situation.Tester) {
	const unanswered = "the node did not answer that request"
	d.Try(appendAfterVote, unanswered, outdatedAtVoter)
	d.Try(appendAfterSuccessor, unanswered, outdatedAtFollower)
	d.Try(outdatedVoteRequest, unanswered, outdatedVote)
	if d.Trace().Recording != nil && !d.Trace().Paired { // such nodes drop the request, or get a later one before it
		d.Cannot(unanswered, outdatedVote)
	}
	d.Try(appendAtWinner, unanswered, outdatedAtWinner)
}

// appendAtWinner delivers the leader's entry to its successor, before that has committed an entry that would conflict.
func appendAtWinner(d *situation.Tester) {
	old := d.Settle()
	v := situation.OpenSuccession(d, old, 1)
	if v == nil {
		return
	}
	winner := v.Candidates[0]
	v.Background = situation.PreVotesOf(winner)
	d.Pace(driver.EvenClock, old)
	d.StartWrites(old, 1)
	d.Crawl(old)
	if v.Win(d, winner, nodeset.Without(d.Voters(), old, winner)) == nil {
		return
	}
	from := d.Trace().Mark()
	v.Deliver(d, func(m *wire.Message) bool { return m.From == old && m.To == winner }, winner)
	checkOutdatedAppends(d, from)
	d.Tally(from, func(t *trace.Trace, e *trace.Event) string {
		if e.Kind.FromLeader() && e.Term < e.Node.Term && e.Node.Leading() && t.Handled(e) {
			return outdatedAtWinner
		}
		return ""
	})
}

// appendAfterVote delivers the leader's entry to a node that has just voted in the next term. Its log still matches.
func appendAfterVote(d *situation.Tester) {
	old := d.Settle()
	from, v := d.Trace().Mark(), situation.OpenSuccession(d, old, 1)
	if v == nil {
		return
	}
	voters := nodeset.Without(d.Voters(), old, v.Candidates[0])
	d.Pace(driver.EvenClock, old)
	d.StartWrites(old, 1)
	d.Crawl(old)
	d.Only(situation.RequestsOf(v.Candidates[0], voters...), situation.PreVotesOf(v.Candidates[0]))
	d.RunFor(d.Moment(), voters...)
	d.Only(func(m *wire.Message) bool { return m.From == old })
	d.RunFor(d.Moment(), voters...)
	checkOutdatedAppends(d, from)
	d.Tally(from, outdatedMessage)
}

// appendAfterSuccessor delivers a deposed leader's entries to its successor and to their followers.
func appendAfterSuccessor(d *situation.Tester) {
	v := diverge(d, d.Settle(), 1)
	if v == nil {
		return
	}
	from := d.Trace().Mark()
	d.Only(trace.Within(v.rest...), func(m *wire.Message) bool { return m.From == v.old })
	d.RunFor(d.Heartbeats(2), v.old)
	checkOutdatedAppends(d, from)
	d.Tally(from, outdatedMessage)
}

// outdatedVoteRequest lets the old leader learn from a reply of a term that is two ahead, in which it has no vote. A
// request of the term in between then reaches it.
func outdatedVoteRequest(d *situation.Tester) {
	old := d.Settle()
	from, v := d.Trace().Mark(), situation.OpenSuccession(d, old, 2)
	if v == nil {
		return
	}
	late, ahead := v.Candidates[0], v.Candidates[1]
	// The old leader must not hear of the requests yet. A pre-vote may be queued behind the one between the rivals.
	rest := nodeset.Without(d.Voters(), old)
	rivals := func(m *wire.Message) bool { return trace.Within(late, ahead)(m) && m.Term <= v.Term }
	d.Only(func(m *wire.Message) bool {
		return trace.Within(rest...)(m) && (situation.PreVotesOf(ahead)(m) || rivals(m))
	})
	d.Pace(driver.EvenClock, ahead)
	if !d.Until(d.Timeouts(4), func() bool { return d.Trace().Node(ahead).Term > v.Term }) {
		return
	}
	d.Crawl(ahead)
	d.Only(func(m *wire.Message) bool { return trace.Within(old, ahead)(m) && m.Kind != wire.Vote })
	d.RunFor(d.Heartbeats(1), old)
	asked := d.Trace().Mark()
	d.Only(situation.RequestsOf(late, old), situation.PreVotesOf(late))
	d.RunFor(d.Moment(), old)
	// Nothing else has reached the voter meanwhile, so the term in its reply is the one that it had before.
	for _, e := range d.Trace().Since(asked, func(e *trace.Event) bool { return e.DeliveredTo(old, wire.Vote) }) {
		if reply := d.Trace().Reply(e); reply != nil && grantsOutdated(d.Trace(), e, reply) && !d.Over() {
			d.Fail(check.GrantedEarlierTerm, failure.Fields{
				Node: old, Peer: late, Term: raftdef.Term(e.Term), OtherTerm: raftdef.Term(reply.Term),
			})
		}
	}
	d.Tally(from, outdatedMessage)
}

// checkOutdatedAppends covers replies that do not name their requests. The wire checks cannot tell which append such
// a reply accepts, and a node's state shows that only to the refinement check, which some subjects waive.
func checkOutdatedAppends(d *situation.Tester, from trace.Mark) {
	outdated := func(e *trace.Event) bool { return e.DeliveredTo(e.To, wire.Append) && e.Term < e.Node.Term }
	for _, e := range d.Trace().Since(from, outdated) {
		accepts := func(reply *trace.Event) bool { return answers(reply, e) && acceptsOutdated(d.Trace(), e, reply) }
		if !d.Over() && d.Trace().First(e.Place, accepts) != nil {
			d.Fail(acceptedEarlierTerm, failure.Fields{
				Node: e.To, Peer: e.From, Term: raftdef.Term(e.Term), OtherTerm: raftdef.Term(e.Node.Term),
			})
		}
	}
}

// acceptsOutdated reports whether a reply acknowledges an entry that its leader has delivered only too late. It needs
// an index in the reply, because etcd's raft announces its term with a success that has none.
func acceptsOutdated(t *trace.Trace, request, reply *trace.Event) bool {
	index := reply.Acknowledges()
	if t.Paired || index <= request.Index || index > request.End() || t.Node(request.From).Term != request.Term {
		return false
	}
	return t.First(0, func(e *trace.Event) bool {
		timely := e.Delivered && e.From == request.From && e.To == request.To && e.Term >= e.Node.Term
		return timely && e.Kind.FromLeader() && e.End() >= index
	}) == nil
}

// noticesOutdatedAck answers an outdated append like the latest one that a node has acknowledged.
func noticesOutdatedAck(d *situation.Tester, request *trace.Event) bool {
	model := d.Trace().Last(request.Place, func(e *trace.Event) bool {
		return e.Kind == wire.AppendReply && e.Acknowledges() > 0
	})
	acknowledge := func(m *wire.Message) { m.Index = request.End() }
	return model != nil && acceptsOutdated(d.Trace(), request, model.Altered(acknowledge))
}

// grantsOutdated reports whether a reply grants a request of an earlier term. If replies do not name their requests,
// the sender of the request must not have reached the reply's term.
func grantsOutdated(t *trace.Trace, request, reply *trace.Event) bool {
	return reply.OK && reply.Term > request.Term && (t.Paired || t.Node(request.From).Term < reply.Term)
}

// noticesOutdatedGrant turns the refusal of a request into a vote.
func noticesOutdatedGrant(d *situation.Tester, request *trace.Event) bool {
	granted := d.Trace().Reply(request).Altered(func(m *wire.Message) { m.OK = m.Has.All(wire.HasOK) })
	return grantsOutdated(d.Trace(), request, granted)
}

// outdatedMessage classifies a request that its receiver can refuse only because of its term.
func outdatedMessage(t *trace.Trace, e *trace.Event) string {
	n := &e.Node
	switch {
	case !e.Delivered || e.Kind != wire.Vote && !e.Kind.FromLeader() || !t.Handled(e):
	case e.Kind == wire.Vote:
		// A node that has shown no message in its term has not voted in it.
		if reply := t.Reply(e); reply != nil && reply.Term > max(e.Term, n.Term) && situation.UpToDate(t, e) {
			return outdatedVote
		}
	case e.Term >= n.Term || n.Vote == e.To:
	case n.Heard:
		return outdatedAtFollower
	case n.Vote != raftdef.None:
		return outdatedAtVoter
	}
	return ""
}
