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
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

var _ = situation.Define(10, secondVoteRequest, rule.Rule{
	Name: rule.OneVote, Title: "one vote per term", Area: rule.Elections, Section: "§5.2", Nodes: 3,
	Needs: rule.Messages,
	About: "Two candidates campaign in one term. Nodes that have voted are asked again, " +
		"before and after the election is decided.",
	Check: "durable-promises", Code: "two-votes", Statements: []string{failure.RuleOneVote},
}, situation.Requires(situation.SecondVote, atVoter, atFollower, atCandidate, atLoser, atWinner),
	situation.RequiresOfDesign(situation.SecondVote, byThird))

// contest describes one election between two candidates.
type contest struct {
	// announced has the winner's first append arrive before the second requests, and lapse lets a timeout pass too.
	announced, lapse bool
	// ahead gives the winner an entry that the others lack, so that they reject its first append.
	ahead bool
	// extra counts the candidates beyond two.
	extra int
}

// secondVoteRequest asks nodes for a second vote after each history that can follow the first one. The plain contests
// are repeated, so that different nodes win: a vote for one ID may look like no vote.
func secondVoteRequest(d *situation.Tester) {
	for range driver.Attempts {
		contest{}.run(d)
		contest{announced: true, lapse: d.Sticky()}.run(d)
	}
	contest{announced: true, lapse: true}.run(d)
	const noContest = "no two nodes campaigned in one term with their requests still open"
	d.Try(contest{}.run, noContest, atVoter, atCandidate, atWinner)
	if d.Wanted(atFollower, atLoser) && d.Clients() != nil && d.Allows(subject.FaultCrash) {
		// A follower that accepts the winner's no-op refuses its rival for the shorter log anyway.
		d.Try(contest{announced: true, lapse: d.Sticky(), ahead: true}.run, noContest, atFollower,
			atLoser)
	}
	d.Try(contest{announced: true, lapse: d.Sticky()}.run, noContest, atFollower, atLoser)
	askWithThirdCandidate(d)
	if d.Trace().Paired && !d.PreVotes() { // one-way messages can be duplicated instead
		for i := 0; i < driver.Attempts && !d.Unsettled() && d.Evidence.Count(afterRefusal) == 0; i++ {
			askAfterRefusal(d)
		}
	}
}

// askAfterRefusal has a node that has voted refuse a rival, which then asks again. A refusal must leave the vote as it
// is. Many candidates ask only once per term, so the first request is that of the rival's previous election.
func askAfterRefusal(d *situation.Tester) {
	v := contest{}.open(d, d.Settle())
	if v == nil {
		return
	}
	for _, id := range v.Candidates {
		d.Pace(driver.EvenClock, id)
		d.Until(d.Timeouts(2), func() bool { return d.Trace().Node(id).Term > v.Term })
		d.Crawl(id)
	}
	d.Wait(d.Moment())
	from, rival, voters := d.Trace().Mark(), v.Candidates[1], nodeset.Without(d.Voters(), v.Candidates...)
	requests := situation.RequestsOf(rival, voters...)
	v.Deliver(d, situation.RequestsOf(v.Candidates[0], voters...), voters...)
	v.Deliver(d, func(m *wire.Message) bool { return requests(m) && m.Term == v.Term }, voters...)
	v.Deliver(d, requests, voters...)
	d.Tally(from, func(t *trace.Trace, e *trace.Event) string {
		refused := func(r *trace.Event) bool {
			return r.SentBy(e.To, wire.VoteReply) && r.To == rival && !r.OK && r.Place < e.Place
		}
		if e.From == rival && secondRequest(t, e) == atVoter && t.First(from, refused) != nil {
			return afterRefusal
		}
		return ""
	})
}

// askWithThirdCandidate follows up on a node that has given the winner its second vote; see [check.VoteForLeader].
func askWithThirdCandidate(d *situation.Tester) {
	granted := func(e *trace.Event) bool {
		if secondRequest(d.Trace(), e) == "" {
			return false
		}
		reply := d.Trace().Reply(e)
		return reply != nil && reply.OK
	}
	// A voter that times out with the two candidates of a plain contest makes the rival a third candidate.
	byChance := func(e *trace.Event) bool {
		asker := d.Trace().Node(e.From)
		return granted(e) && secondRequest(d.Trace(), e) == atLoser && asker.Term == e.Term && !asker.Won
	}
	if d.Over() && d.Trace().First(0, byChance) != nil {
		d.Evidence.Require(byThird)
	}
	if d.Over() || d.Trace().First(0, granted) == nil {
		return
	}
	if len(d.Voters()) < check.RivalNodes {
		d.Cannot("a third candidate needs five nodes", byThird)
		return
	}
	const noContest = "no three nodes campaigned in one term with their requests still open"
	d.Try(contest{extra: 1}.runWithThird, noContest, byThird)
	if d.Clients() != nil && d.Allows(subject.FaultCrash) {
		d.Try(contest{extra: 1, ahead: true}.runWithThird, noContest, byThird)
	}
}

// runWithThird lets a defeated candidate receive the winner's append, and then the request of a third candidate.
func (c contest) runWithThird(d *situation.Tester) {
	old := d.Settle()
	v := c.open(d, old)
	if v == nil {
		return
	}
	winner := old
	if !c.ahead {
		winner = v.Candidates[0]
		v.Depose(d, old)
	}
	voters := nodeset.Without(d.Voters(), v.Candidates...)
	if d.PreVotes() { // the winner needs every vote, so none of them may still be loyal to the old leader
		d.Only()
		d.RunFor(situation.LapseTime(d), voters...)
	}
	led := v.Win(d, winner, voters)
	if led == nil {
		return
	}
	d.Wait(d.Moment())
	losers := nodeset.Without(v.Candidates, winner)
	asked, third := losers[0], losers[1]
	appends := d.Trace().SentSoFar(led.Place, trace.FromLeader)
	v.Deliver(d, func(m *wire.Message) bool { return appends(m) && m.To == asked }, asked)
	d.RunFor(situation.LapseTime(d), asked) // until then, it may refuse any candidate for having a leader
	v.Deliver(d, situation.RequestsOf(third, asked), asked)
	d.Tally(led.Place, func(t *trace.Trace, e *trace.Event) string {
		if e.From == third && secondRequest(t, e) == atLoser && t.Lapsed(e) {
			return byThird
		}
		return ""
	})
}

func (c contest) run(d *situation.Tester) {
	if d.Unsettled() {
		return
	}
	old := d.Settle()
	from, v := d.Trace().Mark(), c.open(d, old)
	if v == nil {
		return
	}
	defer d.Tally(from, secondRequest)
	winner, rival := v.Candidates[0], v.Candidates[1]
	if rival == old {
		winner, rival = rival, winner
	}
	voters := nodeset.Without(d.Voters(), winner, rival)
	if !c.ahead && (d.Sticky() || d.World().Draw("provoked history", 2) == 1) {
		v.Depose(d, old)
	}
	if !c.announced {
		v.Deliver(d, situation.VotesOf(winner, rival), rival)
	}
	led := v.Win(d, winner, voters)
	if led == nil {
		return
	}
	d.Wait(d.Moment())
	appends := d.Trace().SentSoFar(led.Place, trace.FromLeader)
	if situation.BeginsWithEntry(d, led.Place, v.Term) && !d.UsesOwnWrites() {
		d.Moot(situation.WinnerHasNewerLog, atWinner)
	}
	announce := func(ids ...raftdef.NodeID) {
		v.Deliver(d, func(m *wire.Message) bool { return appends(m) && slices.Contains(ids, m.To) }, ids...)
		if c.lapse {
			d.RunFor(situation.LapseTime(d), ids...)
		}
	}
	if c.announced {
		announce(voters...)
	}
	v.Deliver(d, situation.RequestsOf(rival, voters...), voters...)
	if !c.announced {
		situation.Outlast(d, winner) // it must remember its vote for itself
	}
	v.Deliver(d, situation.RequestsOf(rival, winner), winner)
	if !c.announced {
		return
	}
	announce(rival)
	sent := d.Trace().Count(led.Place, func(e *trace.Event) bool { return appends(e.Message) && e.To == rival })
	if sent > 0 && d.Trace().First(led.Place, func(e *trace.Event) bool { return e.Deposes(rival, v.Term-1) }) == nil {
		// The append is queued behind the winner's request, on one connection. Only a third candidate could ask, so
		// the bug remains possible in a larger cluster.
		d.Cannot("the winner's append cannot overtake its vote request", atLoser)
	}
	v.Deliver(d, situation.RequestsOf(winner, rival), rival)
}

// open starts the election. To be ahead, the old leader takes a write in isolation and restarts as a follower.
func (c contest) open(d *situation.Tester, old raftdef.NodeID) *situation.Election {
	if old == raftdef.None {
		return nil
	}
	followers := d.Others(old)
	if !c.ahead {
		return situation.OpenElection(d, old, followers, 2+c.extra)
	}
	d.IsolateAll()
	d.Crawl(followers...)
	d.StartWrites(old, 1)
	d.Wait(d.Moment())
	term := d.Trace().Node(old).Term
	d.Hold("the appends so far", nodeset.Just(old), followers, d.Trace().SentSoFar(0, func(m *wire.Message) bool {
		return m.Kind.FromLeader() && m.Term == term
	}))
	d.Crash(old)
	d.Restart(old)
	d.Wait(d.BootTime())
	return situation.OpenElection(d, raftdef.None, append([]raftdef.NodeID{old}, followers[:1+c.extra]...), 2+c.extra)
}

// The histories of a node that has voted in a term, and is then asked by another candidate.
const (
	atVoter           = "rival(s) asked a node that had already voted"
	atFollower        = "rival(s) asked a voter after the winner's first append"
	atCandidate       = "candidate(s) asked a rival candidate for its vote"
	atLoser           = "rival(s) asked a defeated candidate for its vote"
	atWinner          = "rival(s) asked the elected leader for its vote"
	byThird           = "third candidate(s) asked a defeated candidate for its vote"
	afterRefusal      = "rival(s) asked a voter again after its refusal"
	atRestartedVoter  = "rival(s) asked a voter again after its restart"
	atRestartedWinner = "rival(s) asked a restarted leader for its vote"
)

// secondRequest classifies a vote request that its receiver can refuse only because it has already voted.
func secondRequest(t *trace.Trace, e *trace.Event) string {
	n := &e.Node
	voted := e.Term == n.Term && n.Vote != raftdef.None && n.Vote != e.From
	if e.Kind != wire.Vote || !voted || !t.Handled(e) || !situation.UpToDate(t, e) {
		return ""
	}
	if reply := t.Reply(e); reply != nil && !reply.OK && reply.Term > e.Term {
		return "" // the node had left the term before it handled the request
	}
	mayIgnore := (t.Habits.PreVotes || t.Habits.CheckQuorum) && !t.Lapsed(e)
	switch own := n.Vote == e.To; {
	case (n.Heard || n.Restarted) && mayIgnore:
		return ""
	case n.Restarted && n.Won:
		return atRestartedWinner
	case n.Restarted && own:
		return "" // a candidate's own vote need not be durable until it leads
	case n.Restarted:
		return atRestartedVoter
	case n.Won:
		return atWinner
	case own && n.Heard:
		return atLoser
	case own:
		return atCandidate
	case n.Heard:
		return atFollower
	}
	return atVoter
}
