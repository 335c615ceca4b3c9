package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(20, minorityElection, rule.Rule{
	Name: rule.MajorityElects, Title: "only a majority elects", Area: rule.Elections, Section: "§5.2", Nodes: 4,
	Needs: rule.Messages,
	About: "A candidate reaches at most half of the nodes, which vote repeatedly and in several terms, or refuse.",
	Check: "election-safety", Code: "minority-leader", Statements: []string{failure.RuleMajorityVotes},
	// A second vote would have been reported first, so one of the two leaders had no majority.
	Failures: []string{"election-safety/two-leaders"},
}, requires(unelectedLeader, oneVoteShort, repeatedVote, refusedVote))

const (
	oneVoteShort = "candidate(s) ended one vote short of a majority"
	refusedVote  = "vote rejection(s) that would complete a majority if counted"
	repeatedVote = "repeated vote(s)"
)

func minorityElection(d *tester) {
	d.try(campaignInMinority, "no candidate campaigned with only a minority", oneVoteShort)
	if d.majority() >= 3 && d.Trace().paired && d.wanted(repeatedVote) {
		answerLate(d)
	}
	switch {
	case d.majority() < 3:
		d.moot("with three nodes, the first vote wins", repeatedVote)
	case d.evidence.Count(oneVoteShort) > 0 && !repeatsRequest(d.Trace()):
		d.moot("a candidate waited out a whole election with a single request to each node", repeatedVote)
	}
	d.try(campaignInMinority, "no voter answered one candidate twice in a term", repeatedVote)
	d.try(campaignAgainstRival, "no two nodes campaigned in one term with their requests still open", refusedVote)
}

// repeatsRequest reports whether a candidate has sent a second vote request of one term to a node.
func repeatsRequest(t *trace) bool {
	return slices.ContainsFunc(t.Events(0), func(e *event) bool {
		same := func(q *event) bool { return q.sentBy(e.From, wire.Vote) && q.To == e.To && q.Term == e.Term }
		return same(e) && t.first(0, same) != e
	})
}

// campaignInMinority lets a candidate reach half of the nodes at most. They answer twice where they can, and then give
// way to other voters, whose votes of later terms must not be added to theirs.
func campaignInMinority(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	from, followers, half := d.Trace().mark(), d.others(leader), len(d.voters())/2
	candidate, voters := followers[0], followers[1:half]
	d.splitFor(exceptPreVotes, followers[:half])
	d.crawl(candidate)
	d.wait(d.Cluster().ElectionTimeout.Min) // until then, a voter may ignore candidates
	d.favor(candidate)
	campaigns := func(terms int64) {
		last := d.Trace().Node(candidate).term + terms
		d.until(d.timeouts(int(terms)+3), func() bool { return d.Trace().Node(candidate).term >= last })
		d.wait(d.moment())
	}
	if len(voters) > 0 {
		// Some candidates repeat a request that has no answer yet.
		replies := d.hold("votes", voters, just(candidate), kinds(wire.VoteReply))
		granted := d.await(from, d.timeouts(patience/2), func(e *event) bool { return e.grants() && e.To == candidate })
		if granted != nil {
			d.await(granted.place+1, d.timeouts(1), func(e *event) bool {
				return e.grants() && e.From == granted.From || e.sentBy(candidate, wire.Vote) && e.Term > granted.Term
			})
		}
		d.release(replies)
		undo := d.duplicate(voters[0], candidate)
		campaigns(2)
		undo()
		d.splitFor(exceptPreVotes, with(followers[len(followers)-len(voters):], candidate))
	}
	campaigns(2)
	d.tally(from, minorityVote)
}

// answerLate delivers too few votes shortly before their election ends. A repeated request may be waiting for them.
func answerLate(d *tester) {
	old := d.settle()
	if old == raft.None {
		return
	}
	from, v := d.Trace().mark(), openElection(d, old, d.others(old), 1)
	if v == nil {
		return
	}
	candidate := v.candidates[0]
	voters := without(d.voters(), candidate, old)[:d.majority()-2]
	v.deliver(d, requestsOf(candidate, voters...), voters...)
	d.runFor(d.Cluster().ElectionTimeout.Min*3/4, candidate)
	v.win(d, candidate, voters)
	d.tally(from, minorityVote)
}

// campaignAgainstRival gives a candidate one vote less than it needs, and a refusal.
func campaignAgainstRival(d *tester) {
	old := d.settle()
	if old == raft.None {
		return
	}
	from, v := d.Trace().mark(), openElection(d, old, d.others(old), 2)
	if v == nil {
		return
	}
	candidate, rival := v.candidates[0], v.candidates[1]
	voters := without(d.voters(), candidate, rival, old)[:d.majority()-2]
	v.deliver(d, votesOf(candidate, voters...), with(voters, candidate)...)
	v.win(d, candidate, just(rival))
	d.tally(from, minorityVote)
}

// minorityVote classifies the events of a candidate that lacks one vote.
func minorityVote(t *trace, e *event) string {
	id, n := e.actor(), &e.node
	if n.vote != id || n.won || n.heard {
		return ""
	}
	answers := func(r *event) bool { return r.deliveredTo(id, wire.VoteReply) && r.Term == n.term }
	voters := map[raft.NodeID]bool{}
	for _, r := range t.Events(0)[:e.place] {
		if answers(r) && r.OK {
			voters[r.From] = true
		}
	}
	switch {
	case answers(e) && e.OK && voters[e.From]:
		return repeatedVote
	case len(voters)+2 != t.habits.majority():
	case e.sentBy(id, wire.Vote) && e.Term > n.term: // it has waited out the election
		return oneVoteShort
	case answers(e) && !e.OK && !voters[e.From] && requestTerm(e.Message) == n.term:
		return refusedVote
	}
	return ""
}
