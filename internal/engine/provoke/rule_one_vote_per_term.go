package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(10, secondVoteRequest, rule.Rule{
	Name: rule.OneVote, Title: "one vote per term", Area: rule.Elections, Section: "§5.2", Nodes: 3,
	Needs: rule.Messages,
	About: "A second candidate's request reaches a voter after the winner's first heartbeat.",
	Check: "durable-promises", Code: "two-votes", Statements: []string{failure.RuleOneVote},
})

// secondVoteRequest lets two followers campaign in one term, with the old leader as their voter. The first one's
// request arrives last, after the second one has won and sent a heartbeat.
func secondVoteRequest(d *driver) {
	var atVoter, atWinner int
	for attempt := 0; attempt < attempts && (atVoter == 0 || atWinner == 0); attempt++ {
		voter := d.settle()
		if voter == raft.None {
			return
		}
		from, candidates := d.trace.mark(), d.others(voter)
		first, second := candidates[0], candidates[1]
		term := campaignTogether(d, voter, first, second)
		if term == 0 {
			d.missed("no two nodes campaigned in the same term")
			continue
		}
		if attempt > 0 { // a leader with CheckQuorum ignores candidates until it has stepped down
			d.pause(second)
			d.wait(d.timeouts(2))
		}
		d.split(without(d.voters(), first))
		d.wait(d.moment())
		d.resume(second)
		d.await(from, d.heartbeats(2), func(e *event) bool { return e.follows(voter) && requestTerm(e.Message) == term })
		d.split(without(d.voters(), second))
		d.wait(d.moment())
		atVoter += countSecondRequests(d, from)
		atWinner += askFormerLeader(d, first, second, term)
		d.missed("no second request reached a node that had voted")
	}
}

// askFormerLeader delivers a candidate's request to the winner of its term, which is isolated. A leader with
// CheckQuorum has stepped down by then, and must still remember that it voted for itself. It returns the number of
// requests that the winner has handled.
func askFormerLeader(d *driver, candidate, winner raft.NodeID, term int64) int {
	d.isolateAll()
	for end := d.world.Now() + d.timeouts(3); d.world.Now() < end; {
		if d.await(d.trace.mark(), d.heartbeats(2), func(e *event) bool { return e.leads(winner) }) == nil {
			break
		}
	}
	from := d.trace.mark()
	d.split([]raft.NodeID{candidate, winner})
	d.wait(d.moment())
	if d.trace.count(0, func(e *event) bool { return e.leads(winner) && e.Term == term }) == 0 {
		return 0
	}
	handled := d.trace.count(from, func(e *event) bool {
		return e.deliveredTo(winner, wire.Vote) && e.Term == term && d.trace.handled(e)
	})
	d.saw("request(s) at the winner", handled)
	return handled
}

// campaignTogether isolates all nodes, and makes two of them ask a voter in the same term. It returns that term or 0,
// and leaves the first candidate paused.
func campaignTogether(d *driver, voter, first, second raft.NodeID) int64 {
	from := d.trace.mark()
	d.splitFor(exceptPreVotes)
	asks := func(id raft.NodeID) func(*event) bool {
		return func(e *event) bool { return e.sentBy(id, wire.Vote) && e.To == voter }
	}
	if d.preVotes() {
		// A candidate refuses pre-votes for its own term, so both must have theirs before either one campaigns.
		replies := d.hold("pre-votes", d.voters(), d.voters(), kinds(wire.PreVoteReply))
		for _, id := range []raft.NodeID{first, second} {
			d.await(from, d.timeouts(3), func(e *event) bool {
				return e.Kind == wire.PreVoteReply && e.OK && e.To == id || asks(id)(e)
			})
		}
		d.release(replies)
	}
	if d.trace.count(from, asks(first)) == 0 {
		d.favor(first)
	}
	early := d.await(from, d.timeouts(patience/2), asks(first))
	if early == nil {
		return 0
	}
	// A candidate that dials for each call sends its other requests a handshake later.
	d.await(from, d.moment(), func(e *event) bool {
		return e.sentBy(first, wire.Vote) && e.To == second && e.Term == early.Term
	})
	d.pause(first)
	d.favor(second)
	late := d.await(from, d.timeouts(patience/2), func(e *event) bool { return asks(second)(e) && e.Term >= early.Term })
	d.favor(raft.None)
	if late == nil || late.Term != early.Term {
		return 0
	}
	return late.Term
}

// countSecondRequests counts the vote requests that reached a node after it had voted for another in the same term.
func countSecondRequests(d *driver, from mark) (count int) {
	for _, request := range d.trace.since(from, func(e *event) bool { return e.Kind == wire.Vote && d.trace.handled(e) }) {
		before := func(match func(*event) bool) bool {
			return slices.ContainsFunc(d.trace.events[from:request.place], func(e *event) bool {
				return !e.delivered && e.From == request.To && requestTerm(e.Message) == request.Term && match(e)
			})
		}
		if !before(func(e *event) bool { return e.grants() && e.To != request.From }) {
			continue
		}
		count++
		if before(func(e *event) bool { return e.follows(e.From) }) {
			d.saw("second request(s) after the winner's heartbeat", 1)
		} else {
			d.saw("second request(s)", 1)
		}
	}
	return count
}
