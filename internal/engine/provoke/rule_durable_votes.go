package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

var _ = define(130, crashAfterVote, rule.Rule{
	Name: rule.DurableVotes, Title: "term and vote are durable", Area: rule.Durability, Section: "Figure 2", Nodes: 3,
	Needs: rule.Messages | rule.Crashes,
	About: "A node loses power as it grants a vote, accepts a new leader, or wins with a slow disk.",
	Check: "durable-promises", Code: "term-forgotten",
	Statements: []string{failure.RulePersistVote, failure.RulePersistent},
})

// crashAfterVote cuts the power of a voter as it grants a vote, and of the winner once it leads. Another node, which
// was down meanwhile, then asks them in the same term.
func crashAfterVote(d *driver) {
	voter := d.settle()
	if voter == raft.None {
		return
	}
	followers := d.others(voter)
	winner, late := followers[0], followers[1]
	d.crash(late)
	from, group := d.trace.mark(), with(followers[2:], voter, winner)
	d.hold("appends", just(voter), d.voters(), fromLeader)
	d.split(group)
	d.favor(winner)
	if d.preVotes() { // a leader refuses pre-votes
		d.crash(voter)
		d.restart(voter)
	}
	vote := d.await(from, d.timeouts(patience)+d.bootTime(), func(e *event) bool {
		return e.sentBy(voter, wire.VoteReply) && e.OK
	})
	if vote == nil {
		d.missed("no vote was granted")
		return
	}
	d.crash(voter)
	restarted := just(voter)
	if d.await(vote.place, d.heartbeats(1), func(e *event) bool { return e.leads(winner) }) != nil {
		d.crash(winner)
		restarted = with(restarted, winner)
	}
	d.isolateAll()
	d.favor(raft.None)
	term := requestTerm(vote.Message)
	d.hold("the appends so far", just(winner), d.voters(), fromLeader)
	from = d.trace.mark()
	d.restart(restarted...)
	d.wait(d.bootTime())
	d.restart(late)
	d.favor(late)
	d.split([]raft.NodeID{late, voter}, []raft.NodeID{late, winner})
	d.await(from, d.timeouts(4)+d.bootTime(), func(e *event) bool { return e.deliveredTo(late, wire.VoteReply) })
	d.wait(d.moment())
	d.saw("second request(s) after a restart", d.trace.count(from, func(e *event) bool {
		return e.Kind == wire.Vote && e.From == late && e.Term == term && d.trace.handled(e) &&
			(e.To == voter || len(restarted) > 1 && e.To == winner)
	}))
	d.isolateAll()
	d.favor(voter)
	d.saw("term(s) shown after a restart", d.listen(just(voter)))
	crashAfterNewTerm(d)
	if d.allows(subject.FaultSlowDisk) {
		crashAfterWinning(d)
	}
	d.missed("no node showed its term after a restart")
}

// crashAfterNewTerm lets a node learn a term from an append alone, and cuts its power as it accepts. The term is at
// least two ahead, so that a node which forgets it campaigns in an earlier one.
func crashAfterNewTerm(d *driver) {
	d.restart(d.voters()...)
	old := d.settle()
	if old == raft.None {
		return
	}
	term, rest := d.trace.nodes[old].term, d.others(old)
	d.crash(old)
	votes := d.hold("votes", rest, rest, kinds(wire.VoteReply))
	d.await(d.trace.mark(), d.timeouts(patience/2), func(e *event) bool { return e.Kind == wire.Vote && e.Term > term+1 })
	d.release(votes)
	if d.leaderAmong(rest, d.timeouts(patience)) == raft.None {
		return
	}
	from := d.trace.mark()
	d.restart(old)
	if d.await(from, d.timeouts(patience)+d.bootTime(), func(e *event) bool { return e.follows(old) }) == nil {
		return
	}
	d.saw("term(s) shown after a restart", d.crashAndListen(old))
}

// crashAfterWinning lets a node with a slow disk campaign, and cuts its power as it begins to lead. If it has counted
// its own vote before saving it, it then campaigns in the same term again.
func crashAfterWinning(d *driver) {
	d.restart(d.voters()...)
	old := d.settle()
	if old == raft.None {
		return
	}
	rest := d.others(old)
	undo := d.slowDisk(rest[0])
	d.split(rest)
	won := d.elect(rest[0], rest)
	undo()
	if won {
		d.saw("term(s) shown after a restart", d.crashAndListen(rest[0]))
	}
}
