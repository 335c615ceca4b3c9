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
	About: "A candidate reaches at most half of the nodes, which vote for it repeatedly and in several terms.",
	Check: "election-safety", Code: "minority-leader", Statements: []string{failure.RuleMajorityVotes},
	// A second vote would have been reported first, so one of the two leaders had no majority.
	Failures: []string{"election-safety/two-leaders"},
})

// minorityElection lets a candidate reach half of the nodes at most. They answer twice where they can, and then give
// way to other voters, whose votes of later terms must not be added to theirs.
func minorityElection(d *driver) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	from, followers, half := d.trace.mark(), d.others(leader), len(d.voters())/2
	candidate, voters := followers[0], followers[1:half]
	d.splitFor(exceptPreVotes, followers[:half])
	d.favor(candidate)
	campaigns := func(terms int64) {
		last := d.trace.nodes[candidate].term + terms
		d.until(d.timeouts(int(terms)+3), func() bool { return d.trace.nodes[candidate].term >= last })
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
	countMinorityCampaigns(d, from, candidate, half)
	d.missed("no candidate campaigned with only a minority")
}

// countMinorityCampaigns counts the terms in which a candidate had a number of votes, its own included.
func countMinorityCampaigns(d *driver, from mark, candidate raft.NodeID, votes int) {
	var terms []int64
	for _, e := range d.trace.since(from, func(e *event) bool { return e.sentBy(candidate, wire.Vote) }) {
		terms = append(terms, e.Term)
	}
	for _, term := range slices.Compact(terms) {
		var voters []raft.NodeID
		for _, e := range d.trace.since(from, func(e *event) bool { return e.deliveredTo(candidate, wire.VoteReply) }) {
			if e.OK && requestTerm(e.Message) == term {
				voters = append(voters, e.From)
			}
		}
		distinct := len(slices.Compact(slices.Sorted(slices.Values(voters))))
		switch {
		case distinct+1 != votes:
		case 2*votes == len(d.voters()):
			d.saw("campaign(s) with half of the votes", 1)
		default:
			d.saw("campaign(s) one vote short", 1)
		}
		d.saw("repeated vote(s)", len(voters)-distinct)
	}
}
