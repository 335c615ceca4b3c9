package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

var _ = define(10, secondVoteRequest, rule.Rule{
	Name: rule.OneVote, Title: "one vote per term", Area: rule.Elections, Section: "§5.2", Nodes: 3,
	Needs: rule.Messages,
	About: "Two candidates campaign in one term. Nodes that have voted are asked again, " +
		"before and after the election is decided.",
	Check: "durable-promises", Code: "two-votes", Statements: []string{failure.RuleOneVote},
}, requires(secondVote, atVoter, atFollower, atCandidate, atLoser, atWinner))

// contest describes one election between two candidates.
type contest struct {
	// announced has the winner's first append arrive before the second requests, and lapse lets a timeout pass too.
	announced, lapse bool
	// ahead gives the winner an entry that the others lack, so that they reject its first append.
	ahead bool
}

// secondVoteRequest asks nodes for a second vote after each history that can follow the first one. The plain contests
// are repeated, so that different nodes win: a vote for one ID may look like no vote.
func secondVoteRequest(d *tester) {
	for range attempts {
		contest{}.run(d)
		contest{announced: true, lapse: d.sticky()}.run(d)
	}
	contest{announced: true, lapse: true}.run(d)
	const noContest = "no two nodes campaigned in one term with their requests still open"
	d.try(contest{}.run, noContest, atVoter, atCandidate, atWinner)
	if d.wanted(atFollower, atLoser) && d.Clients() != nil && d.allows(subject.FaultCrash) {
		// A follower that accepts the winner's no-op refuses its rival for the shorter log anyway.
		d.try(contest{announced: true, lapse: d.sticky(), ahead: true}.run, noContest, atFollower, atLoser)
	}
	d.try(contest{announced: true, lapse: d.sticky()}.run, noContest, atFollower, atLoser)
}

func (c contest) run(d *tester) {
	if d.Unsettled() {
		return
	}
	old := d.settle()
	from, v := d.Trace().mark(), c.open(d, old)
	if v == nil {
		return
	}
	defer d.tally(from, secondRequest)
	winner, rival := v.candidates[0], v.candidates[1]
	if rival == old {
		winner, rival = rival, winner
	}
	voters := without(d.voters(), winner, rival)
	if !c.ahead && (d.sticky() || d.World().Draw("provoked history", 2) == 1) {
		v.depose(d, old)
	}
	if !c.announced {
		v.deliver(d, votesOf(winner, rival), rival)
	}
	led := v.win(d, winner, voters)
	if led == nil {
		return
	}
	d.wait(d.moment())
	appends := d.Trace().sentSoFar(led.place, fromLeader)
	if beginsWithEntry(d, led.place, v.term) && !d.UsesOwnWrites() {
		d.moot(winnerHasNewerLog, atWinner)
	}
	announce := func(ids ...raft.NodeID) {
		v.deliver(d, func(m *wire.Message) bool { return appends(m) && slices.Contains(ids, m.To) }, ids...)
		if c.lapse {
			d.runFor(lapseTime(d), ids...)
		}
	}
	if c.announced {
		announce(voters...)
	}
	v.deliver(d, requestsOf(rival, voters...), voters...)
	if !c.announced {
		outlast(d, winner) // it must remember its vote for itself
	}
	v.deliver(d, requestsOf(rival, winner), winner)
	if !c.announced {
		return
	}
	announce(rival)
	sent := d.Trace().count(led.place, func(e *event) bool { return appends(e.Message) && e.To == rival })
	if sent > 0 && d.Trace().first(led.place, func(e *event) bool { return e.deposes(rival, v.term-1) }) == nil {
		// The append is queued behind the winner's request, on one connection. Only a third candidate could ask, so
		// the bug remains possible in a larger cluster.
		d.cannot("the winner's append cannot overtake its vote request", atLoser)
	}
	v.deliver(d, requestsOf(winner, rival), rival)
}

// open starts the election. To be ahead, the old leader takes a write in isolation and restarts as a follower.
func (c contest) open(d *tester, old raft.NodeID) *election {
	if old == raft.None {
		return nil
	}
	followers := d.others(old)
	if !c.ahead {
		return openElection(d, old, followers, 2)
	}
	d.isolateAll()
	d.crawl(followers...)
	d.startWrites(old, 1)
	d.wait(d.moment())
	term := d.Trace().Node(old).term
	d.hold("the appends so far", just(old), followers, d.Trace().sentSoFar(0, func(m *wire.Message) bool {
		return m.Kind.FromLeader() && m.Term == term
	}))
	d.crash(old)
	d.restart(old)
	d.wait(d.bootTime())
	return openElection(d, raft.None, []raft.NodeID{old, followers[0]}, 2)
}
