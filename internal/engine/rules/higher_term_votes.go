package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file tests that a node adopts the term of a vote request that it refuses. A node that hears from a leader may
// ignore the request by design (Raft dissertation §4.2.3), so the voter here has already timed out.

var voterIgnoresTerm = failure.Define(failure.Kind{
	Check: "monotonic", Code: "refuses-without-adopting-term", About: failure.Votes, Rule: failure.RuleAdoptTerm,
	Detail: "{node} had no leader when {peer} asked for its vote in term {other_term}, and later sent {name} with " +
		"term {term}",
	Summary: "{node} refuses {peer}, whose log is behind, and does not adopt its term {other_term} (paper §5.1)",
})

// askLeaderless has a candidate with a stale log ask a node whose own election timer has fired.
func askLeaderless(d *situation.Tester) {
	leader := d.Settle()
	v := situation.OpenSuccession(d, leader, 1)
	if v == nil || !outgrow(d, leader, v.Candidates[0]) {
		return
	}
	candidate := v.Candidates[0]
	voter := d.Others(leader, candidate)[0]
	if situation.TimeOut(d, nodeset.Just(voter), 1) == nil {
		return
	}
	from := d.Trace().Mark()
	d.Only(situation.VotesOf(candidate, voter), func(m *wire.Message) bool {
		return m.Kind == wire.PreVote && m.From == candidate && m.To == voter // a request may be queued behind it
	})
	if d.Trace().Node(voter).Term >= v.Term { // the candidate needs another election to get ahead
		d.Pace(driver.EvenClock, candidate)
	}
	request := d.Await(from, d.Timeouts(driver.Patience/2), func(e *trace.Event) bool {
		return e.DeliveredTo(voter, wire.Vote) && e.Term > e.Node.Term
	})
	d.Crawl(candidate)
	d.RunFor(d.Moment(), voter)
	if request != nil && request.Node.TimedOut && d.Trace().Handled(request) && shorter(d.Trace(), request) {
		checkAdoptedRequest(d, request)
	}
}

// checkAdoptedRequest isolates the receiver of a request until its campaigns show its term. Its reply does not, because
// that may carry the term from before the request, or repeat the request's.
func checkAdoptedRequest(d *situation.Tester, request *trace.Event) {
	voter := request.To
	before := d.Trace().Last(request.Place, func(e *trace.Event) bool { return e.Campaigns(voter) })
	from := d.Trace().Mark()
	d.IsolateAll()
	d.Pace(driver.EvenClock, voter)
	// A pre-vote may have waited for a connection, so only a late one shows that the term has not changed.
	late := d.World().Now() + d.Timeouts(driver.Patience/2)
	shown := d.Await(from, d.Timeouts(driver.Patience), func(e *trace.Event) bool {
		return e.Campaigns(voter) && (e.Term > before.Term || e.Kind == wire.PreVote && e.At >= late)
	})
	switch {
	case shown == nil:
	case missesTerm(request, before, shown):
		d.Fail(voterIgnoresTerm, failure.Fields{
			Node: voter, Peer: request.From, Term: raftdef.Term(shown.Term), OtherTerm: raftdef.Term(request.Term),
			Name: shown.Kind.String(),
		})
	default:
		unchanged := shown.Altered(func(m *wire.Message) { m.Term -= request.Term - request.Node.Term })
		d.SawTested(leaderlessToldByStale, missesTerm(request, before, unchanged))
	}
}

// missesTerm reports whether a new campaign shows that its node has not adopted the term of a request. before is its
// last campaign before the request, because a pre-vote may carry either the current term or the next.
func missesTerm(request, before, campaign *trace.Event) bool {
	if campaign.Kind == wire.PreVote {
		return campaign.Term <= before.Term
	}
	return campaign.Term <= request.Term
}
