package provoke

import (
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// This file provokes the rules about votes (Raft paper §5.2, §5.4.1).

// attempts is how often a test tries if its situation depends on a race between timers.
const attempts = 3

// secondVoteRequest lets two followers campaign in one term, with the old leader as their voter. The first one's
// request arrives last, after the second one has won and sent a heartbeat.
func (d *driver) secondVoteRequest() {
	var atVoter, atWinner int
	for attempt := 0; attempt < attempts && (atVoter == 0 || atWinner == 0); attempt++ {
		voter := d.settle()
		if voter == raft.None {
			return
		}
		from, candidates := d.trace.mark(), d.others(voter)
		first, second := candidates[0], candidates[1]
		term := d.campaignTogether(voter, first, second)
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
		atVoter += d.countSecondRequests(from)
		atWinner += d.askFormerLeader(first, second, term)
		d.missed("no second request reached a node that had voted")
	}
}

// askFormerLeader delivers a candidate's request to the winner of its term, which is isolated. A leader with
// CheckQuorum has stepped down by then, and must still remember that it voted for itself. It returns the number of
// requests that the winner has handled.
func (d *driver) askFormerLeader(candidate, winner raft.NodeID, term int64) int {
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
func (d *driver) campaignTogether(voter, first, second raft.NodeID) int64 {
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
func (d *driver) countSecondRequests(from mark) (count int) {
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

// minorityElection lets a candidate reach half of the nodes at most. They answer twice where they can, and then give
// way to other voters, whose votes of later terms must not be added to theirs.
func (d *driver) minorityElection() {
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
	d.countMinorityCampaigns(from, candidate, half)
	d.missed("no candidate campaigned with only a minority")
}

// countMinorityCampaigns counts the terms in which a candidate had a number of votes, its own included.
func (d *driver) countMinorityCampaigns(from mark, candidate raft.NodeID, votes int) {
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

// lateVotes holds a candidate's votes until its next election, whose requests reach no node.
func (d *driver) lateVotes() {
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

// outdatedCandidates lets two nodes campaign that must not win: one whose log is too short, and one whose log is longer
// but ends in an earlier term. The second one must then vote for a node with a shorter log.
func (d *driver) outdatedCandidates() {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	followers := d.others(leader)
	short := followers[0]
	d.split(without(d.voters(), short))
	voters := without(d.voters(), leader)
	if d.finish(d.heartbeats(1), d.put(leader), d.put(leader)) > 0 {
		d.wait(d.heartbeats(2)) // for the leader to announce the commit
	} else {
		// The leader may call its followers in turn, and be waiting for the isolated one. A candidate would then wait
		// for an isolated leader too.
		voters = d.voters()
		d.hold("appends", just(leader), voters, fromLeader)
	}
	d.askInVain(short, voters, "request(s) with a shorter log", func(e *event) bool {
		if e.Has.All(wire.HasIndex) {
			return e.Index < e.acked.index
		}
		return d.trace.nodes[short].acked.index < e.acked.index
	})

	v := d.diverge(d.settle(), 1)
	if v == nil {
		return
	}
	group := without(d.voters(), v.leader)
	d.askInVain(v.old, group, "request(s) with a longer log of an earlier term", func(e *event) bool {
		return e.Has.All(wire.HasIndex|wire.HasLogTerm) && e.Index > e.acked.index && e.LogTerm < e.acked.term
	})
	if d.allows(subject.FaultCrash) && !d.over && d.group == nil { // progress refers to the primary group
		d.crash(with(without(group, v.old)[d.majority()-1:], v.leader)...)
		d.endFaults()
		d.over = d.over || !d.CheckProgress()
	}
}

// askInVain connects a candidate with a group, and counts its requests that an outdated log makes unacceptable.
func (d *driver) askInVain(candidate raft.NodeID, group []raft.NodeID, what string, outdated func(*event) bool) {
	from := d.trace.mark()
	d.favor(candidate)
	d.split(group)
	// A request counts only if nothing but its log is a reason to refuse it.
	matters := func(e *event) bool {
		// Some pre-votes carry the candidate's current term instead of the next one.
		current := e.Kind == wire.Vote && e.Term > e.acked.term || e.Kind == wire.PreVote && e.Term >= e.acked.term
		return e.delivered && e.From == candidate && current && outdated(e)
	}
	// Followers may ignore candidates until their leader has been silent for a timeout, by their slowed clocks.
	d.wait(d.timeouts(4))
	d.saw(what, d.trace.count(from, func(e *event) bool { return matters(e) && d.trace.handled(e) }))
	d.favor(raft.None)
	d.missed("no vote request with an outdated log was answered")
}
