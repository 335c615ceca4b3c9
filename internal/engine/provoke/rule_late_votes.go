package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(30, lateVotes, rule.Rule{
	Name: rule.LateVotes, Title: "votes count in their term", Area: rule.Elections, Section: "§5.2", Nodes: 3,
	Needs: rule.Messages,
	About: "A candidate's votes arrive after it has started its next election.",
	Check: "election-safety", Code: "minority-leader", Statements: []string{failure.RuleMajorityVotes},
})

// lateVotes holds a candidate's votes until its next election, whose requests reach no node.
func lateVotes(d *driver) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	from, followers := d.trace.mark(), d.others(leader)
	candidate, voters := followers[0], followers[1:]
	d.split(followers)
	replies := d.hold("votes", voters, just(candidate), kinds(wire.VoteReply))
	d.favor(candidate)
	granted := d.await(from, d.timeouts(patience), func(e *event) bool { return e.grants() && e.To == candidate })
	if granted == nil {
		d.missed("no vote was granted")
		return
	}
	term := requestTerm(granted.Message)
	d.hold("later vote requests", just(candidate), voters, func(m *wire.Message) bool {
		return m.Kind == wire.Vote && m.Term > term
	})
	next := d.await(granted.place, d.timeouts(3), func(e *event) bool {
		return e.sentBy(candidate, wire.Vote) && e.Term > term
	})
	if next == nil {
		d.missed("the candidate started no other election while its votes were held")
		return
	}
	d.release(replies)
	d.wait(d.heartbeats(1))
	d.saw("vote(s) from an earlier election", d.trace.count(next.place, func(e *event) bool {
		return e.deliveredTo(candidate, wire.VoteReply) && e.OK && requestTerm(e.Message) == term
	}))
	d.missed("the held votes did not reach the candidate")
}
