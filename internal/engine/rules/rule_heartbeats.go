package rules

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

var _ = situation.Define(70, electionTimers, rule.Rule{
	Name: rule.Heartbeats, Title: "heartbeats reset the timer", Area: rule.Elections, Section: "§5.2", Nodes: 3,
	Needs: rule.Messages,
	About: "An idle leader sends heartbeats, also to former and defeated candidates, and after a re-election. A " +
		"follower's timer is measured after a vote, after a rejection, and while a deposed leader sends appends.",
	Check: "election-safety", Code: "two-leaders",
	Statements: []string{
		failure.RuleResetTimer, failure.RuleVoteResetsTimer, failure.RuleLeaderHasNoTimer, failure.RuleSendHeartbeats,
		failure.RuleStaleKeepsTimer,
	},
	Failures: []string{"promises/timer-restarted-without-leader"},
	Symptoms: []string{"promises/pre-vote-despite-leader"}, // a node whose timer fires forgets its leader
},
	situation.Requires(situation.ByTest(timerNotReset, noticesEarlyCampaign), quietFollower, quietCandidate),
	situation.Requires(situation.Tested(voteKeepsTimer), timerAfterVote),
	situation.Requires(situation.Tested(rejectionKeepsTimer), timerAfterRejection),
	situation.Requires(situation.Armed(driver.LeaderSilent), idleReelection),
	situation.Requires(situation.Tested(candidateIgnoresWinner), defeatedCandidate),
	situation.Requires(situation.Armed(electionPostponed), timeoutAmidAppends),
)

const (
	quietFollower       = "timeout(s) elapsed while a follower received heartbeats"
	quietCandidate      = "timeout(s) elapsed while a former candidate received heartbeats"
	timerAfterVote      = "timeout(s) measured after a vote"
	timerAfterRejection = "timeout(s) measured after a rejected append"
	idleReelection      = "re-elected leader(s) sent heartbeats while idle"
	defeatedCandidate   = "defeated candidate(s) received the winner's heartbeats"
)

var (
	timerNotReset = failure.Define(failure.Kind{
		Check: script.Progress, Code: "campaigns-despite-heartbeats", Rule: failure.RuleResetTimer,
		Detail: "{node} started an election {text} after it accepted a heartbeat from {peer}, leader of term {term}; " +
			"nodes did so {count} times without missing a heartbeat",
	})
	leaderTimesOut = failure.Define(failure.Kind{
		Check: script.Progress, Code: "leader-campaigns", Rule: failure.RuleLeaderHasNoTimer,
		Detail: "{node}, leader of term {term}, started an election {text} after {peer} accepted its heartbeat; " +
			"leaders did so {count} times without any fault",
	})
	voteKeepsTimer = failure.Define(failure.Kind{
		Check: script.Progress, Code: "campaigns-after-vote", About: failure.Votes, Rule: failure.RuleVoteResetsTimer,
		Detail: "{node} started an election {duration} after it voted for {peer} in term {term}; " +
			"voters waited less than an election timeout {count} times",
	})
	rejectionKeepsTimer = failure.Define(failure.Kind{
		Check: script.Progress, Code: "campaigns-after-rejection", About: failure.Votes, Rule: failure.RuleResetTimer,
		Detail: "{node} started an election {duration} after it rejected an append from {peer}, leader of term {term}; " +
			"followers waited less than an election timeout {count} times",
	})
)

func electionTimers(d *situation.Tester) {
	idleLeader(d)
	d.Try(defeatCandidate, "no two nodes campaigned in one term, or the winner did not last", defeatedCandidate)
	const harmless = "the nodes use PreVote, so an early timeout deposes no leader"
	if d.PreVotes() {
		d.Moot(harmless, timerAfterRejection)
	}
	if !d.CanWrite() {
		d.NeedsWrites(timerAfterRejection)
	}
	if !d.Paces() {
		d.Cannot("the clocks may not be changed", timerAfterVote, timerAfterRejection, timeoutAmidAppends)
	}
	measured, shortest := map[string]int{}, shortestTimeout(d)
	for _, row := range timerDuties() {
		if row.aged != nil && shortest > 0 {
			measured[row.situation] = checkTimerRestarts(d, row, shortest)
		}
	}
	// The timer is measured where a follower can vote. Some grant no pre-vote until they are candidates themselves.
	if d.PreVotes() && measured[timerAfterVote] == 0 {
		d.Moot(harmless, timerAfterVote)
	}
	reelectLeader(d)
	d.Try(appendToLeaderless, "no voter campaigned while it heard only from its former leader", timeoutAmidAppends)
}

// reelectLeader has a deposed leader win again, and leaves it idle. Its first leadership may have stopped a timer or a
// thread that only its start-up creates.
func reelectLeader(d *situation.Tester) {
	var id raftdef.NodeID
	trial := func(d *situation.Tester) {
		var silent []*trace.Event
		for len(silent) < trace.Repetitions {
			leader := d.Settle()
			id = cmp.Or(id, leader)
			won := winAgain(d, id, leader)
			if won == nil {
				return
			}
			d.Wait(d.Timeouts(1) + d.Heartbeats(2))
			lasts := func(e *trace.Event) bool {
				return e.Leads(id) && e.Term == won.Node.Term && e.At-won.At > d.Timeouts(1)
			}
			if d.Trace().SilentEnd(won) == nil {
				d.Saw(idleReelection, min(1, d.Trace().Count(won.Place, lasts)))
				return
			}
			silent = append(silent, won)
			d.CheckHeartbeats(silent)
		}
	}
	d.Try(trial, "no former leader won another election and stayed the leader", idleReelection)
}

// winAgain has a former leader win an election, after another node has led. It ends all faults, and returns the winning
// vote or nil.
func winAgain(d *situation.Tester, id, leader raftdef.NodeID) *trace.Event {
	if leader == id && id != raftdef.None {
		rest := d.Others(id)
		d.Split(rest)
		d.LeaderAmong(rest, d.Timeouts(driver.Patience))
		leader = d.Settle()
	}
	if leader == raftdef.None || leader == id {
		return nil
	}
	group := nodeset.Without(d.Voters(), leader)
	d.Split(group)
	defer d.EndFaults()
	d.UpdateHabits()
	if won := d.CampaignUntil(id, group, d.Trace().Wins); won != nil && won.To == id {
		return won
	}
	return nil
}

// voteWithAgedTimer has the first follower that times out ask another, whose timer has run just as long.
func voteWithAgedTimer(d *situation.Tester) (reply *trace.Event, age time.Duration) {
	leader := d.Settle()
	if leader == raftdef.None {
		return nil, 0
	}
	v := situation.Campaign(d, d.Trace().Mark(), situation.TimeOut(d, d.Others(leader), 1))
	if v == nil {
		return nil, 0
	}
	from, voter := d.Trace().Mark(), d.Others(leader, v.Candidates[0])[0]
	d.Only(situation.RequestsOf(v.Candidates[0], voter))
	d.Pace(driver.EvenClock, voter)
	reply = d.Await(from, d.Heartbeats(1), func(e *trace.Event) bool { return e.From == voter && e.Grants() })
	if reply == nil || reply.Node.TimedOut && d.PreVotes() {
		return nil, 0
	}
	return reply, reply.Node.Clock - reply.Node.Contact
}

// rejectWithAgedTimer delays a new leader's appends to a follower that lacks their previous entry.
func rejectWithAgedTimer(d *situation.Tester) (reply *trace.Event, age time.Duration) {
	old, short := leaveBehind(d)
	if old == raftdef.None {
		return nil, 0
	}
	group, leader := nodeset.Without(d.Voters(), old), d.Others(old, short)[0]
	appends := d.Hold("appends", nodeset.Just(leader), nodeset.Just(short), trace.FromLeader)
	d.Split(group)
	if !d.Elect(leader, group) {
		return nil, 0
	}
	from := d.Trace().Mark()
	age = d.Cluster().ElectionTimeout.Min * 9 / 10
	d.Crawl(d.Voters()...)
	d.RunFor(age, short)
	d.Only(func(m *wire.Message) bool { return m.From == leader && m.To == short })
	d.Release(appends)
	d.RunFor(d.Moment(), short)
	switch {
	case d.Trace().First(from, func(e *trace.Event) bool { return e.Campaigns(short) }) != nil:
		return nil, 0
	case d.Trace().First(from, func(e *trace.Event) bool {
		return e.From == short &&
			acceptsBareHeartbeat(d.Trace(), e)
	}) != nil:
		d.Moot("heartbeats name no previous entry, so a follower that lags accepts them", timerAfterRejection)
		return nil, 0
	case d.Trace().First(from, func(e *trace.Event) bool { return e.Follows(short) }) != nil:
		return nil, 0 // the accepted append has restarted the timer
	}
	return d.Trace().First(from, func(e *trace.Event) bool { return e.SentBy(short, wire.AppendReply) && e.To == leader }),
		age
}

// acceptsBareHeartbeat reports whether a node accepts a heartbeat that no log can fail to match. That it accepts any
// other append may be chance, or a missing check of the previous entry.
func acceptsBareHeartbeat(t *trace.Trace, reply *trace.Event) bool {
	if !reply.Follows(reply.From) {
		return false
	}
	q := t.Last(reply.Place, func(e *trace.Event) bool { return e.Delivered && answers(reply, e) })
	return q != nil && (q.Kind == wire.Heartbeat || q.Index == 0 && len(q.Entries) == 0)
}

// idleLeader watches a fault-free cluster, in which no follower has a reason to campaign. It then isolates the nodes,
// which shows that their timers work, and watches again.
func idleLeader(d *situation.Tester) {
	for range 2 {
		from := d.Trace().Mark()
		leader := d.LeaderAmong(d.Voters(), d.Timeouts(driver.Patience))
		if leader == raftdef.None {
			d.Missed("no leader was elected")
			return
		}
		for range trace.Repetitions {
			d.Wait(d.Timeouts(4))
			if checkCampaigns(d, from, timerNotReset, followerContact)+
				checkCampaigns(d, from, leaderTimesOut, leaderContact) == 0 {
				break
			}
		}
		d.IsolateAll()
		d.Listen(nodeset.Without(d.Voters(), leader))
		d.Tally(from, quietTimeout)
		d.EndFaults()
		d.Wait(d.Timeouts(2))
	}
	d.Missed("no follower accepted heartbeats for a whole election timeout, and campaigned without them")
}

// quietTimeout classifies a node's campaign after it had followed a leader for two timeouts without one.
func quietTimeout(t *trace.Trace, e *trace.Event) string {
	if !e.Campaigns(e.From) || e.Node.TimedOut {
		return ""
	}
	var first *trace.Event
	for _, earlier := range slices.Backward(t.Events(0)[:e.Place]) {
		if earlier.Campaigns(e.From) || earlier.Leads(e.From) {
			break
		}
		if earlier.Follows(e.From) {
			first = earlier
		}
	}
	switch {
	case first == nil || e.Node.Contact-first.Node.Clock < 2*t.Habits.Timeout.Max:
		return ""
	case e.Node.Ran:
		return quietCandidate
	}
	return quietFollower
}

// contact returns a node and its peer, if an event shows that node that a heartbeat was accepted. Otherwise it returns
// raftdef.None.
type contact func(*trace.Event) (id, peer raftdef.NodeID)

func followerContact(e *trace.Event) (id, peer raftdef.NodeID) {
	if !e.Follows(e.From) {
		return raftdef.None, raftdef.None
	}
	return e.From, e.To
}

func leaderContact(e *trace.Event) (id, peer raftdef.NodeID) {
	accepted := e.DeliveredTo(e.To, wire.HeartbeatReply) || e.DeliveredTo(e.To, wire.AppendReply) && e.OK
	if !accepted || !e.Node.Leading() || trace.RequestTerm(e.Message) != e.Node.Term {
		return raftdef.None, raftdef.None
	}
	return e.To, e.From
}

// checkCampaigns counts the needless campaigns since a mark, and reports them if they repeat.
func checkCampaigns(d *situation.Tester, from trace.Mark, kind *failure.Kind, contactIn contact) int {
	d.UpdateHabits()
	found := needlessCampaigns(d.Trace(), d.Trace().Events(from), contactIn)
	if len(found) >= trace.Repetitions && !d.Over() {
		d.Fail(kind, found[trace.Repetitions-1])
	}
	return len(found)
}

// noticesEarlyCampaign moves a follower's campaign to the moment of its last heartbeat.
func noticesEarlyCampaign(d *situation.Tester, campaign *trace.Event) bool {
	heard := d.Trace().Last(campaign.Place, func(e *trace.Event) bool { return e.Follows(campaign.From) })
	return heard != nil &&
		len(needlessCampaigns(d.Trace(), []*trace.Event{heard, campaign.MovedTo(heard.At)}, followerContact)) > 0
}

// needlessCampaigns describes the elections that began less than a heartbeat after the candidate's latest contact. An
// election that the leader has asked for is a transfer.
func needlessCampaigns(t *trace.Trace, events []*trace.Event, contactIn contact) (found []failure.Fields) {
	latest, asked := map[raftdef.NodeID]*trace.Event{}, map[raftdef.NodeID]bool{}
	for _, e := range events {
		id, _ := contactIn(e)
		last := latest[e.From]
		switch {
		case id != raftdef.None:
			latest[id] = e
		case e.DeliveredTo(e.To, wire.TimeoutNow):
			asked[e.To] = true
		case e.Campaigns(e.From) && asked[e.From]:
			delete(asked, e.From)
			delete(latest, e.From)
		case e.Campaigns(e.From) && last != nil:
			delete(latest, e.From)
			silence, term := e.At-last.At, trace.RequestTerm(last.Message)
			fresh := e.Term > term || e.Kind == wire.PreVote && e.Term == term && !preVotesForNextTerm(t)
			if _, peer := contactIn(last); fresh && silence <= t.Habits.Heartbeat {
				found = append(found, failure.Fields{
					Node: e.From, Peer: peer, Term: raftdef.Term(term), Count: trace.Repetitions,
					Text: silence.Round(time.Millisecond).String(),
				})
			}
		}
	}
	return found
}
