package provoke

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

var _ = define(74, randomTimeouts, rule.Rule{
	Name: "random-timeouts", Title: "timeouts are random", Area: rule.Elections, Section: "§5.2", Nodes: 3,
	Needs: rule.Messages,
	About: "Followers lose their leader together, and isolated candidates campaign again. Their timeouts are compared.",
	Check: "election-safety", Code: "two-leaders", Statements: []string{ruleRandomTimeouts},
},
	requires(armed(equalTimeouts), followerTimeouts),
	requires(armed(noTimeout), candidateTimeouts),
)

const (
	followerTimeouts  = "comparison(s) of the followers' timeouts"
	candidateTimeouts = "comparison(s) of a candidate's timeouts"
	// timeoutSamples is the number of equal timeouts that count as proof. A timer with only two values, the least that
	// randomizes anything, gives that many by chance once in 30,000 runs.
	timeoutSamples = 16

	ruleRandomTimeouts = "in Raft, a node draws a random timeout for each election, so that one candidate usually " +
		"asks first"
)

var (
	equalTimeouts = failure.Define(failure.Kind{
		Check: script.Progress, Code: "timeouts-not-random", About: failure.Votes, Rule: ruleRandomTimeouts,
		Detail:  "{count} times in a row, all followers campaigned after the same silence, last {duration}",
		Summary: "The followers time out together after {duration}, so their votes split (paper §5.2)",
	})
	noTimeout = failure.Define(failure.Kind{
		Check: script.Progress, Code: "campaigns-without-waiting", About: failure.Votes, Rule: ruleRandomTimeouts,
		Detail:  "{node} started {count} elections in a row without waiting for votes, at most {duration} apart",
		Summary: "{node} does not restart its timer when it campaigns: its elections are {duration} apart (paper §5.2)",
	})
)

func randomTimeouts(d *tester) {
	if d.Group() != nil {
		return
	}
	if t := d.Cluster().ElectionTimeout; t.Max-t.Min <= 2*timerTolerance(d) && d.Subject.Has(subject.SetTimeouts) {
		d.cannot("the scenario sets an almost fixed timeout", followerTimeouts, candidateTimeouts)
		return
	}
	compareFollowers(d)
	d.try(compareElections, "no isolated candidate campaigned often enough", candidateTimeouts)
}

// timerTolerance bounds the difference that syncs and handshakes make between two equal timeouts.
func timerTolerance(d *tester) time.Duration {
	return min(d.moment()/2, d.Cluster().ElectionTimeout.Min/20)
}

func spread(durations []time.Duration) time.Duration {
	return slices.Max(durations) - slices.Min(durations)
}

// compareFollowers isolates all nodes, until the followers' timeouts differ.
func compareFollowers(d *tester) {
	var silences []time.Duration
	for range timeoutSamples {
		leader := d.settle()
		if d.Unsettled() && !d.Over() { // equal timeouts make elections slow, so they get the progress check's time
			d.CheckProgress()
			d.SetUnsettled(false)
			leader = d.settle()
		}
		if leader == raft.None {
			return
		}
		from, followers := d.Trace().mark(), d.others(leader)
		if timeOut(d, followers, len(followers)) == nil {
			d.missed("an isolated follower did not campaign")
			return
		}
		silences = nil
		for _, id := range followers {
			e := d.Trace().first(from, func(e *event) bool { return e.campaigns(id) })
			silences = append(silences, e.node.clock-e.node.contact)
		}
		if spread(silences) > timerTolerance(d) {
			d.saw(followerTimeouts, 1)
			return
		}
	}
	d.fail(equalTimeouts, failure.Fields{
		Node: d.voters()[0], Count: timeoutSamples, Duration: silences[0].Round(time.Millisecond),
	})
}

// compareElections isolates a follower until the intervals between its elections differ. Timeouts that are drawn once
// still differ between nodes, and usually elect a leader, so they are a warning.
func compareElections(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	v := openElection(d, leader, d.others(leader), 1)
	if v == nil {
		return
	}
	id := v.candidates[0]
	d.only(v.background, preVotesOf(id))
	from := d.Trace().mark()
	d.pace(evenClock, id)
	var gaps []time.Duration
	hasty := func() bool { return slices.Max(gaps) < d.Cluster().Heartbeat/2 }
	unread := from
	decided := d.until(d.timeouts(2*timeoutSamples), func() bool {
		if d.Trace().first(unread, func(e *event) bool { return e.campaigns(id) }) != nil {
			gaps = electionGaps(d.Trace(), from, id, leader, v.term)
		}
		unread = d.Trace().mark()
		return len(gaps) >= timeoutSamples || len(gaps) >= 2 && spread(gaps) > timerTolerance(d) && !hasty()
	})
	if hidesElections(d.Trace(), from, id, leader) || len(gaps) > 1 && spread(gaps) <= timerTolerance(d) &&
		gaps[0] > d.timeouts(5)/4 {
		d.cannot("the candidate's requests wait for earlier calls, so they do not show its timeouts", candidateTimeouts)
		return
	}
	if !decided {
		return
	}
	switch {
	case d.preVotes() && d.Trace().Node(id).term == v.term && spread(gaps) <= timerTolerance(d):
		// Its pre-votes were queued behind its vote requests, and a round of them alone need not draw a new timeout.
		d.cannot("the candidate got no pre-votes for a second election", candidateTimeouts)
		return
	case hasty() && d.preVotes():
		d.cannot("the candidate repeats its pre-votes at once, so they do not show its timeouts", candidateTimeouts)
		return
	case hasty():
		d.fail(noTimeout, failure.Fields{Node: id, Count: timeoutSamples, Duration: slices.Max(gaps)})
	case spread(gaps) <= timerTolerance(d):
		d.evidence.Warning = fmt.Sprintf("%v campaigns exactly every %v, so a split vote can repeat%s", id,
			gaps[0].Round(time.Millisecond), measureFailover(d))
	}
	d.saw(candidateTimeouts, 1)
}

// hidesElections reports whether a candidate's requests to a peer have skipped a term since a mark.
func hidesElections(t *trace, from mark, id, peer raft.NodeID) bool {
	requests := t.since(from, func(e *event) bool { return e.sentBy(id, wire.Vote) && e.To == peer })
	for i := 1; i < len(requests); i++ {
		if requests[i].Term > requests[i-1].Term+1 {
			return true
		}
	}
	return false
}

// electionGaps returns the intervals between a node's elections after a term, by its requests to one peer.
func electionGaps(t *trace, from mark, id, peer raft.NodeID, term int64) (gaps []time.Duration) {
	var last *event
	for _, e := range t.since(from, func(e *event) bool { return e.campaigns(id) && e.To == peer }) {
		if e.Kind == wire.Vote && (e.Term == term || last != nil && (e.Term == last.Term || last.Kind == wire.PreVote)) {
			continue // the request is repeated, or follows the pre-votes
		}
		if last != nil {
			gaps = append(gaps, e.at-last.at)
		}
		last = e
	}
	return gaps
}

// measureFailover stops the leader, and returns a clause that says how long the others took to commit, or "".
func measureFailover(d *tester) string {
	leader := d.settle()
	if leader == raft.None {
		return ""
	}
	began := d.World().Now()
	defer d.stop(leader)()
	if !serves(d, without(d.voters(), leader)) {
		return ""
	}
	return fmt.Sprintf("; failover took %v", (d.World().Now() - began).Round(time.Millisecond))
}
