package provoke

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(70, electionTimers, rule.Rule{
	Name: rule.Heartbeats, Title: "heartbeats reset the timer", Area: rule.Elections, Section: "§5.2", Nodes: 3,
	Needs: rule.Messages,
	About: "An idle leader sends heartbeats, also to former candidates and after a re-election. A follower's timer " +
		"is measured after a vote and after a rejection.",
	Check: "election-safety", Code: "two-leaders",
	Statements: []string{
		failure.RuleResetTimer, failure.RuleVoteResetsTimer, failure.RuleLeaderHasNoTimer, failure.RuleSendHeartbeats,
	},
},
	requires(byTest(timerNotReset, noticesEarlyCampaign), quietFollower, quietCandidate),
	requires(tested(voteKeepsTimer), timerAfterVote),
	requires(tested(rejectionKeepsTimer), timerAfterRejection),
	requires(armed(leaderSilent), idleReelection),
)

const (
	quietFollower       = "timeout(s) elapsed while a follower received heartbeats"
	quietCandidate      = "timeout(s) elapsed while a former candidate received heartbeats"
	timerAfterVote      = "timeout(s) measured after a vote"
	timerAfterRejection = "timeout(s) measured after a rejected append"
	idleReelection      = "re-elected leader(s) sent heartbeats while idle"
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

func electionTimers(d *tester) {
	idleLeader(d)
	if d.preVotes() {
		d.moot("the nodes use PreVote, so an early timeout deposes no leader", timerAfterVote, timerAfterRejection)
	}
	if !d.canWrite() {
		d.needsWrites(timerAfterRejection)
	}
	if !d.paces() {
		d.cannot("the clocks may not be changed", timerAfterVote, timerAfterRejection)
	}
	if shortest := shortestTimeout(d); shortest > 0 {
		checkTimerRestarts(d, timerAfterVote, voteKeepsTimer, shortest, voteWithAgedTimer)
		checkTimerRestarts(d, timerAfterRejection, rejectionKeepsTimer, shortest, rejectWithAgedTimer)
	}
	reelectLeader(d)
}

// reelectLeader has a deposed leader win again, and leaves it idle. Its first leadership may have stopped a timer or a
// thread that only its start-up creates.
func reelectLeader(d *tester) {
	var id raft.NodeID
	trial := func(d *tester) {
		var silent []*event
		for len(silent) < repetitions {
			leader := d.settle()
			id = cmp.Or(id, leader)
			won := winAgain(d, id, leader)
			if won == nil {
				return
			}
			d.wait(d.timeouts(1) + d.heartbeats(2))
			lasts := func(e *event) bool { return e.leads(id) && e.Term == won.node.term && e.at-won.at > d.timeouts(1) }
			if d.Trace().silentEnd(won) == nil {
				d.saw(idleReelection, min(1, d.Trace().count(won.place, lasts)))
				return
			}
			silent = append(silent, won)
			d.checkHeartbeats(silent)
		}
	}
	d.try(trial, "no former leader won another election and stayed the leader", idleReelection)
}

// winAgain has a former leader win an election, after another node has led. It ends all faults, and returns the winning
// vote or nil.
func winAgain(d *tester, id, leader raft.NodeID) *event {
	if leader == id && id != raft.None {
		rest := d.others(id)
		d.split(rest)
		d.leaderAmong(rest, d.timeouts(patience))
		leader = d.settle()
	}
	if leader == raft.None || leader == id {
		return nil
	}
	group := without(d.voters(), leader)
	d.split(group)
	defer d.endFaults()
	d.updateHabits()
	if won := d.campaignUntil(id, group, d.Trace().wins); won != nil && won.To == id {
		return won
	}
	return nil
}

// voteWithAgedTimer has the first follower that times out ask another, whose timer has run just as long.
func voteWithAgedTimer(d *tester) (reply *event, age time.Duration) {
	leader := d.settle()
	if leader == raft.None {
		return nil, 0
	}
	v := openElection(d, leader, d.others(leader), 1)
	if v == nil {
		return nil, 0
	}
	from, voter := d.Trace().mark(), d.others(leader, v.candidates[0])[0]
	d.only(requestsOf(v.candidates[0], voter))
	d.pace(evenClock, voter)
	reply = d.await(from, d.heartbeats(1), func(e *event) bool { return e.From == voter && e.grants() })
	if reply == nil {
		return nil, 0
	}
	return reply, reply.node.clock - reply.node.contact
}

// rejectWithAgedTimer delays a new leader's appends to a follower that lacks their previous entry.
func rejectWithAgedTimer(d *tester) (reply *event, age time.Duration) {
	old, short := leaveBehind(d)
	if old == raft.None {
		return nil, 0
	}
	group, leader := without(d.voters(), old), d.others(old, short)[0]
	appends := d.hold("appends", just(leader), just(short), fromLeader)
	d.split(group)
	if !d.elect(leader, group) {
		return nil, 0
	}
	from := d.Trace().mark()
	age = d.Cluster().ElectionTimeout.Min * 9 / 10
	d.crawl(d.voters()...)
	d.runFor(age, short)
	d.only(func(m *wire.Message) bool { return m.From == leader && m.To == short })
	d.release(appends)
	d.runFor(d.moment(), short)
	switch {
	case d.Trace().first(from, func(e *event) bool { return e.campaigns(short) }) != nil:
		return nil, 0
	case d.Trace().first(from, func(e *event) bool { return e.From == short && acceptsBareHeartbeat(d.Trace(), e) }) != nil:
		d.moot("heartbeats name no previous entry, so a follower that lags accepts them", timerAfterRejection)
		return nil, 0
	case d.Trace().first(from, func(e *event) bool { return e.follows(short) }) != nil:
		return nil, 0 // the accepted append has restarted the timer
	}
	return d.Trace().first(from, func(e *event) bool { return e.sentBy(short, wire.AppendReply) && e.To == leader }), age
}

// acceptsBareHeartbeat reports whether a node accepts a heartbeat that no log can fail to match. That it accepts any
// other append may be chance, or a missing check of the previous entry.
func acceptsBareHeartbeat(t *trace, reply *event) bool {
	if !reply.follows(reply.From) {
		return false
	}
	q := t.last(reply.place, func(e *event) bool { return e.delivered && answers(reply, e) })
	return q != nil && (q.Kind == wire.Heartbeat || q.Index == 0 && len(q.Entries) == 0)
}

// idleLeader watches a fault-free cluster, in which no follower has a reason to campaign. It then isolates the nodes,
// which shows that their timers work, and watches again.
func idleLeader(d *tester) {
	for range 2 {
		from := d.Trace().mark()
		leader := d.leaderAmong(d.voters(), d.timeouts(patience))
		if leader == raft.None {
			d.missed("no leader was elected")
			return
		}
		for range repetitions {
			d.wait(d.timeouts(4))
			if checkCampaigns(d, from, timerNotReset, followerContact)+
				checkCampaigns(d, from, leaderTimesOut, leaderContact) == 0 {
				break
			}
		}
		d.isolateAll()
		d.listen(without(d.voters(), leader))
		d.tally(from, quietTimeout)
		d.endFaults()
		d.wait(d.timeouts(2))
	}
	d.missed("no follower accepted heartbeats for a whole election timeout, and campaigned without them")
}

// quietTimeout classifies a node's campaign after it had followed a leader for two timeouts without one.
func quietTimeout(t *trace, e *event) string {
	if !e.campaigns(e.From) || e.node.timedOut {
		return ""
	}
	var first *event
	for _, earlier := range slices.Backward(t.Events(0)[:e.place]) {
		if earlier.campaigns(e.From) || earlier.leads(e.From) {
			break
		}
		if earlier.follows(e.From) {
			first = earlier
		}
	}
	switch {
	case first == nil || e.node.contact-first.node.clock < 2*t.habits.timeout.Max:
		return ""
	case e.node.ran:
		return quietCandidate
	}
	return quietFollower
}

// contact returns a node and its peer, if an event shows that node that a heartbeat was accepted. Otherwise it returns
// raft.None.
type contact func(*event) (id, peer raft.NodeID)

func followerContact(e *event) (id, peer raft.NodeID) {
	if !e.follows(e.From) {
		return raft.None, raft.None
	}
	return e.From, e.To
}

func leaderContact(e *event) (id, peer raft.NodeID) {
	accepted := e.deliveredTo(e.To, wire.HeartbeatReply) || e.deliveredTo(e.To, wire.AppendReply) && e.OK
	if !accepted || !e.node.leading() || requestTerm(e.Message) != e.node.term {
		return raft.None, raft.None
	}
	return e.To, e.From
}

// checkCampaigns counts the needless campaigns since a mark, and reports them if they repeat.
func checkCampaigns(d *tester, from mark, kind *failure.Kind, contactIn contact) int {
	d.updateHabits()
	found := needlessCampaigns(d.Trace(), d.Trace().Events(from), contactIn)
	if len(found) >= repetitions && !d.Over() {
		d.fail(kind, found[repetitions-1])
	}
	return len(found)
}

// noticesEarlyCampaign moves a follower's campaign to the moment of its last heartbeat.
func noticesEarlyCampaign(d *tester, campaign *event) bool {
	heard := d.Trace().last(campaign.place, func(e *event) bool { return e.follows(campaign.From) })
	return heard != nil &&
		len(needlessCampaigns(d.Trace(), []*event{heard, campaign.movedTo(heard.at)}, followerContact)) > 0
}

// needlessCampaigns describes the elections that began less than a heartbeat after the candidate's latest contact. An
// election that the leader has asked for is a transfer.
func needlessCampaigns(t *trace, events []*event, contactIn contact) (found []failure.Fields) {
	latest, asked := map[raft.NodeID]*event{}, map[raft.NodeID]bool{}
	for _, e := range events {
		id, _ := contactIn(e)
		last := latest[e.From]
		switch {
		case id != raft.None:
			latest[id] = e
		case e.deliveredTo(e.To, wire.TimeoutNow):
			asked[e.To] = true
		case e.campaigns(e.From) && asked[e.From]:
			delete(asked, e.From)
			delete(latest, e.From)
		case e.campaigns(e.From) && last != nil:
			delete(latest, e.From)
			silence, term := e.at-last.at, requestTerm(last.Message)
			fresh := e.Term > term || e.Kind == wire.PreVote && e.Term == term && !preVotesForNextTerm(t)
			if _, peer := contactIn(last); fresh && silence <= t.habits.heartbeat {
				found = append(found, failure.Fields{
					Node: e.From, Peer: peer, Term: raft.Term(term), Count: repetitions,
					Text: silence.Round(time.Millisecond).String(),
				})
			}
		}
	}
	return found
}
