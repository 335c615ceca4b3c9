package rules

import (
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

var _ = situation.Define(20, minorityElection, rule.Rule{
	Name: rule.MajorityElects, Title: "only a majority elects", Area: rule.Elections, Section: "§5.2", Nodes: 4,
	Needs: rule.Messages,
	About: "A candidate reaches at most half of the nodes, which vote repeatedly and in several terms, or refuse.",
	Check: "election-safety", Code: "minority-leader", Statements: []string{failure.RuleMajorityVotes},
	// A second vote would have been reported first, so one of the two leaders had no majority.
	Failures: []string{"election-safety/two-leaders"},
}, situation.Requires(situation.UnelectedLeader, oneVoteShort, repeatedVote, refusedVote))

const (
	oneVoteShort = "candidate(s) ended one vote short of a majority"
	refusedVote  = "vote rejection(s) that would complete a majority if counted"
	repeatedVote = "repeated vote(s)"
)

func minorityElection(d *situation.Tester) {
	d.Try(campaignInMinority, "no candidate campaigned with only a minority", oneVoteShort)
	if d.Votes() >= 3 && d.Trace().Paired && d.Wanted(repeatedVote) {
		answerLate(d)
	}
	switch {
	case d.Votes() < 3:
		d.Moot("with three nodes, the first vote wins", repeatedVote)
	case d.Evidence.Count(oneVoteShort) > 0 && !repeatsRequest(d.Trace()):
		d.Moot("a candidate waited out a whole election with a single request to each node", repeatedVote)
	}
	d.Try(campaignInMinority, "no voter answered one candidate twice in a term", repeatedVote)
	d.Try(campaignAgainstRival, "no two nodes campaigned in one term with their requests still open", refusedVote)
}

// repeatsRequest reports whether a candidate has sent a second vote request of one term to a node.
func repeatsRequest(t *trace.Trace) bool {
	return slices.ContainsFunc(t.Events(0), func(e *trace.Event) bool {
		same := func(q *trace.Event) bool { return q.SentBy(e.From, wire.Vote) && q.To == e.To && q.Term == e.Term }
		return same(e) && t.First(0, same) != e
	})
}

// campaignInMinority lets a candidate reach one node less than a quorum. They answer twice where they can, and then
// give way to other voters, whose votes of later terms must not be added to theirs.
func campaignInMinority(d *situation.Tester) {
	leader := d.Settle()
	if leader == raftdef.None {
		return
	}
	from, followers, short := d.Trace().Mark(), d.Others(leader), d.Votes()-1
	candidate, voters := followers[0], followers[1:short]
	d.SplitFor(trace.ExceptPreVotes, followers[:short])
	d.Crawl(candidate)
	d.Wait(d.Cluster().ElectionTimeout.Min) // until then, a voter may ignore candidates
	d.Favor(candidate)
	campaigns := func(terms int64) {
		last := d.Trace().Node(candidate).Term + terms
		d.Until(d.Timeouts(int(terms)+3), func() bool { return d.Trace().Node(candidate).Term >= last })
		d.Wait(d.Moment())
	}
	if len(voters) > 0 {
		// Some candidates repeat a request that has no answer yet.
		replies := d.Hold("votes", voters, nodeset.Just(candidate), trace.Kinds(wire.VoteReply))
		granted := d.Await(from, d.Timeouts(driver.Patience/2), func(e *trace.Event) bool {
			return e.Grants() && e.To == candidate
		})
		if granted != nil {
			d.Await(granted.Place+1, d.Timeouts(1), func(e *trace.Event) bool {
				return e.Grants() && e.From == granted.From || e.SentBy(candidate, wire.Vote) && e.Term > granted.Term
			})
		}
		d.Release(replies)
		undo := d.Duplicate(voters[0], candidate)
		campaigns(2)
		undo()
		d.SplitFor(trace.ExceptPreVotes, nodeset.With(followers[len(followers)-len(voters):], candidate))
	}
	campaigns(2)
	d.Tally(from, minorityVote)
}

// answerLate delivers too few votes shortly before their election ends. A repeated request may be waiting for them.
func answerLate(d *situation.Tester) {
	old := d.Settle()
	from, v := d.Trace().Mark(), situation.OpenSuccession(d, old, 1)
	if v == nil {
		return
	}
	candidate := v.Candidates[0]
	voters := nodeset.Without(d.Voters(), candidate, old)[:d.Votes()-2]
	v.Deliver(d, situation.RequestsOf(candidate, voters...), voters...)
	d.RunFor(d.Cluster().ElectionTimeout.Min*3/4, candidate)
	v.Win(d, candidate, voters)
	d.Tally(from, minorityVote)
}

// campaignAgainstRival gives a candidate one vote less than it needs, and a refusal.
func campaignAgainstRival(d *situation.Tester) {
	old := d.Settle()
	from, v := d.Trace().Mark(), situation.OpenSuccession(d, old, 2)
	if v == nil {
		return
	}
	candidate, rival := v.Candidates[0], v.Candidates[1]
	voters := nodeset.Without(d.Voters(), candidate, rival, old)[:d.Votes()-2]
	v.Deliver(d, situation.VotesOf(candidate, voters...), nodeset.With(voters, candidate)...)
	v.Win(d, candidate, nodeset.Just(rival))
	d.Tally(from, minorityVote)
}

// minorityVote classifies the events of a candidate that lacks one vote.
func minorityVote(t *trace.Trace, e *trace.Event) string {
	id, n := e.Actor(), &e.Node
	if n.Vote != id || n.Won || n.Heard {
		return ""
	}
	answers := func(r *trace.Event) bool { // a voter may reply with the term that it had before the request
		return r.DeliveredTo(id, wire.VoteReply) && max(r.Term, trace.RequestTerm(r.Message)) == n.Term
	}
	voters := map[raftdef.NodeID]bool{}
	for _, r := range t.Events(0)[:e.Place] {
		if answers(r) && r.OK {
			voters[r.From] = true
		}
	}
	switch {
	case answers(e) && e.OK && voters[e.From]:
		return repeatedVote
	case len(voters)+2 != t.Habits.Votes():
	case e.SentBy(id, wire.Vote) && e.Term > n.Term: // it has waited out the election
		return oneVoteShort
	case answers(e) && !e.OK && !voters[e.From] && trace.RequestTerm(e.Message) == n.Term:
		return refusedVote
	}
	return ""
}
