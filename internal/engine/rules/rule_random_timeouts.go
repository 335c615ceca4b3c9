package rules

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/outage"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/timers"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

var _ = situation.Define(74, randomTimeouts, rule.Rule{
	Name: "random-timeouts", Title: "timeouts are random", Area: rule.Elections, Section: "§5.2", Nodes: 3,
	Needs: rule.Messages,
	About: "Followers lose their leader together, and isolated candidates campaign again. Their timeouts are compared.",
	Check: "election-safety", Code: "two-leaders", Statements: []string{failure.RuleRandomTimeouts},
},
	situation.Requires(situation.Armed(equalTimeouts), followerTimeouts),
	situation.Requires(situation.Armed(noTimeout), candidateTimeouts),
)

const (
	followerTimeouts  = "comparison(s) of the followers' timeouts"
	candidateTimeouts = "comparison(s) of a candidate's timeouts"
	// timeoutSamples is the number of equal timeouts that count as proof. A timer with only two values, the least that
	// randomizes anything, gives that many by chance once in 30,000 runs.
	timeoutSamples = 16
	// jitterSamples is that number for timeouts that differ by jitter, of which lateTicks may be far from the others.
	jitterSamples, lateTicks = 48, 4
)

var (
	equalTimeouts = failure.Define(failure.Kind{
		Check: script.Progress, Code: "timeouts-not-random", About: failure.Votes, Rule: failure.RuleRandomTimeouts,
		Detail:  "{count} times in a row, all followers campaigned after the same silence, last {duration}",
		Summary: "The followers time out together after {duration}, so their votes split (paper §5.2)",
	})
	noTimeout = failure.Define(failure.Kind{
		Check: script.Progress, Code: "campaigns-without-waiting", About: failure.Votes, Rule: failure.RuleRandomTimeouts,
		Detail:  "{node} started {count} elections in a row without waiting for votes, on average {duration} apart",
		Summary: "{node} does not restart its timer when it campaigns: its elections are {duration} apart (paper §5.2)",
	})
)

func randomTimeouts(d *situation.Tester) {
	if d.Group() != nil {
		return
	}
	if t := d.Cluster().ElectionTimeout; t.Max-t.Min <= 2*timerTolerance(d) && d.Subject.Has(subject.SetTimeouts) {
		d.Cannot("the scenario sets an almost fixed timeout", followerTimeouts, candidateTimeouts)
		return
	}
	repeatSplitVotes(d)
	compareFollowers(d)
	d.Try(compareElections, "no isolated candidate campaigned often enough", candidateTimeouts)
}

// timerTolerance bounds the difference that syncs and handshakes make between two equal timeouts.
func timerTolerance(d *situation.Tester) time.Duration {
	return min(d.Moment()/2, d.Cluster().ElectionTimeout.Min/20)
}

func spread(durations []time.Duration) time.Duration {
	return slices.Max(durations) - slices.Min(durations)
}

func mean(durations []time.Duration) time.Duration {
	var sum time.Duration
	for _, d := range durations {
		sum += d
	}
	return sum / time.Duration(len(durations))
}

// compareFollowers isolates all nodes, until the followers' timeouts differ.
func compareFollowers(d *situation.Tester) {
	var silences []time.Duration
	for range timeoutSamples {
		leader := d.Settle()
		if d.Unsettled() && !d.Over() { // equal timeouts make elections slow, so they get the progress check's time
			d.CheckProgress()
			d.SetUnsettled(false)
			leader = d.Settle()
		}
		if leader == raftdef.None {
			return
		}
		from, followers := d.Trace().Mark(), d.Others(leader)
		if situation.TimeOut(d, followers, len(followers)) == nil {
			d.Missed("an isolated follower did not campaign")
			return
		}
		silences = nil
		for _, id := range followers {
			e := d.Trace().First(from, func(e *trace.Event) bool { return e.Campaigns(id) })
			silences = append(silences, e.Node.Clock-e.Node.Contact)
		}
		if spread(silences) > timerTolerance(d) {
			if observe.HostDraws(d.Watch()) { // the difference is raftsim's own
				d.CannotUntil(outage.HostDraws, outage.SeedTheDraw, followerTimeouts)
			} else {
				d.Saw(followerTimeouts, 1)
			}
			return
		}
	}
	d.Fail(equalTimeouts, failure.Fields{
		Node: d.Voters()[0], Count: timeoutSamples, Duration: silences[0].Round(time.Millisecond),
	})
}

func median(durations []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(durations))[len(durations)/2]
}

// outliers counts the durations that are more than a distance from their median.
func outliers(durations []time.Duration, distance time.Duration) int {
	middle := median(durations)
	near := func(d time.Duration) bool { return (d - middle).Abs() <= distance }
	return len(slices.DeleteFunc(slices.Clone(durations), near))
}

// scattered reports whether more gaps are far apart than the jitter of a polling loop explains. A loop that polls
// seldom gives a random timer only a few values, of which one may be the most common by far.
func scattered(gaps []time.Duration, tolerance time.Duration) bool {
	return outliers(gaps, 3*tolerance) > lateTicks
}

// onlyJitter reports whether gaps cluster around one value. A narrow random range is not scattered, but has no peak.
func onlyJitter(gaps []time.Duration, tolerance time.Duration) bool {
	return len(gaps) >= jitterSamples && !scattered(gaps, tolerance) && outliers(gaps, 2*tolerance/3) <= len(gaps)/2
}

// compareElections isolates a follower, and compares the intervals between its elections. Timeouts that are drawn once
// still differ between nodes, and usually elect a leader, so they are a warning.
func compareElections(d *situation.Tester) {
	leader := d.Settle()
	v := situation.OpenSuccession(d, leader, 1)
	if v == nil {
		return
	}
	id := v.Candidates[0]
	d.Only(v.Background, situation.PreVotesOf(id))
	from := d.Trace().Mark()
	d.Pace(driver.EvenClock, id)
	var gaps []time.Duration
	prompt := d.Cluster().Heartbeat / 2
	if d.PreVotes() { // each election then waits for a round of pre-votes
		prompt += 2*d.Play.Scenario.Network.Latency.Max + timeline.LongestSync(d.Play)
	}
	// One slow sync can look like a timeout, and queued requests like the lack of one. Neither moves the mean far.
	hasty := func() bool { return mean(gaps) < prompt }
	waitedTwice := func() bool { return len(gaps) >= 2 && slices.Sorted(slices.Values(gaps))[len(gaps)-2] >= prompt }
	unread := from
	sample := func(most int, enough func() bool) bool {
		return d.Until(d.Timeouts(2*most), func() bool {
			news := d.Trace().First(unread, func(e *trace.Event) bool { return e.Campaigns(id) }) != nil
			if news {
				gaps = electionGaps(d.Trace(), from, id, leader, v.Term)
			}
			unread = d.Trace().Mark()
			return news && (len(gaps) >= most || enough())
		})
	}
	differ := func() bool { return waitedTwice() && spread(gaps) > timerTolerance(d) && !hasty() }
	decided := sample(timeoutSamples, differ)
	if hidesElections(d.Trace(), from, id, leader) || len(gaps) > 1 && spread(gaps) <= timerTolerance(d) &&
		gaps[0] > d.Timeouts(5)/4 {
		d.Cannot("the candidate's requests wait for earlier calls, so they do not show its timeouts", candidateTimeouts)
		return
	}
	if !decided {
		return
	}
	switch {
	case d.PreVotes() && d.Trace().Node(id).Term == v.Term && spread(gaps) <= timerTolerance(d):
		// Its pre-votes were queued behind its vote requests, and a round of them alone need not draw a new timeout.
		d.Cannot("the candidate got no pre-votes for a second election", candidateTimeouts)
		return
	case hasty() && d.PreVotes() && d.Trace().Node(id).Term < v.Term+timeoutSamples/2:
		d.Cannot("the candidate repeats its pre-votes at once, so they do not show its timeouts", candidateTimeouts)
		return
	case hasty():
		d.Fail(noTimeout, failure.Fields{Node: id, Count: timeoutSamples, Duration: timers.Rounded(mean(gaps))})
	case spread(gaps) <= timerTolerance(d):
		warnOfRepeats(d, id, gaps, "equal", "exactly")
	case d.Subject.Capabilities().Has(capability.OpaqueEvents): // only a program's timers have jitter
		varied := func() bool { return scattered(gaps, timerTolerance(d)) }
		sample(timeoutSamples, varied)
		if !varied() { // a candidate that waits for a handshake may keep the pace of a peer's slowed clock
			d.Pace(driver.EvenClock, d.Voters()...)
			sample(jitterSamples, varied)
		}
		// As above, requests may show the timeout of a call, or rounds of pre-votes, instead of elections.
		if onlyJitter(gaps, timerTolerance(d)) && !hidesElections(d.Trace(), from, id, leader) &&
			median(gaps) <= d.Timeouts(5)/4 && d.Trace().Node(id).Term >= v.Term+jitterSamples-lateTicks {
			warnOfRepeats(d, id, gaps, "equal apart from jitter", "about")
		}
	}
	d.Saw(candidateTimeouts, 1)
}

func warnOfRepeats(d *situation.Tester, id raftdef.NodeID, gaps []time.Duration, were, precision string) {
	f := failure.Fields{
		Node: id, Count: uint64(len(gaps)), Duration: timers.Rounded(median(gaps)), OtherText: "in a row were " + were,
	}
	d.Warn(timers.TimeoutsRepeat, f, fmt.Sprintf("%v campaigns %s every %v, so a split vote can repeat%s", id, precision,
		median(gaps).Round(time.Millisecond), measureFailover(d)))
}

// hidesElections reports whether a candidate's requests to a peer have skipped a term since a mark.
func hidesElections(t *trace.Trace, from trace.Mark, id, peer raftdef.NodeID) bool {
	requests := t.Since(from, func(e *trace.Event) bool { return e.SentBy(id, wire.Vote) && e.To == peer })
	for i := 1; i < len(requests); i++ {
		if requests[i].Term > requests[i-1].Term+1 {
			return true
		}
	}
	return false
}

// electionGaps returns the intervals between a node's elections after a term, by its requests to one peer.
func electionGaps(t *trace.Trace, from trace.Mark, id, peer raftdef.NodeID, term int64) (gaps []time.Duration) {
	var last *trace.Event
	for _, e := range t.Since(from, func(e *trace.Event) bool { return e.Campaigns(id) && e.To == peer }) {
		if e.Kind == wire.Vote && (e.Term == term || last != nil && (e.Term == last.Term || last.Kind == wire.PreVote)) {
			continue // the request is repeated, or follows the pre-votes
		}
		if last != nil {
			gaps = append(gaps, e.At-last.At)
		}
		last = e
	}
	return gaps
}

// measureFailover stops the leader, and returns a clause that says how long the others took to commit, or "".
func measureFailover(d *situation.Tester) string {
	leader := d.Settle()
	if leader == raftdef.None {
		return ""
	}
	began := d.World().Now()
	defer d.Stop(leader)()
	if !serves(d, nodeset.Without(d.Voters(), leader)) {
		return ""
	}
	return fmt.Sprintf("; failover took %v", (d.World().Now() - began).Round(time.Millisecond))
}
