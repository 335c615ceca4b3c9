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

var _ = define(72, failOver, rule.Rule{
	Name: "failover", Title: "any majority makes progress", Area: rule.Elections, Section: "§5.2", Nodes: 3,
	Needs: rule.Messages,
	About: "Each node stops in turn. Votes split. A node with a stale log campaigns more often than the one that can win.",
	Check: "election-safety", Code: "two-leaders",
	Failures: []string{"progress/no-campaign", "progress/no-failover"},
	Symptoms: []string{script.Progress},
}, requires(armed(noFailover), withoutFollower, withoutLeader, afterSplitVote, againstStale))

const (
	withoutFollower = "write(s) committed with each follower down in turn"
	withoutLeader   = "leader(s) replaced"
	afterSplitVote  = "leader(s) elected after a split vote"
	againstStale    = "up-to-date node(s) campaigned against a stale candidate"
)

var noFailover = failure.Define(failure.Kind{
	Check: script.Progress, Code: "no-failover",
	Rule:    "in Raft, a follower that does not hear from a leader for an election timeout starts an election",
	Detail:  "no follower campaigned within {bound} after {peer}, the leader, had stopped",
	Summary: "No follower campaigns without a leader: {peer} stopped, and no election began within {bound} (paper §5.2)",
})

func failOver(d *tester) {
	if d.Group() != nil { // progress refers to the primary group
		return
	}
	const stalled = "the other nodes were too slow"
	d.try(stopFollowers, stalled, withoutFollower)
	for i := 0; i < attempts && !d.Unsettled(); i++ { // the second successor may be a former leader
		stopLeader(d)
	}
	d.try(splitVotes, "no majority campaigned in one term", afterSplitVote)
	if !d.canWrite() {
		d.needsWrites(againstStale)
		return
	}
	d.try(func(d *tester) { raceStaleCandidate(d, false) }, "the stale node's requests did not arrive", againstStale)
	if !d.preVotes() && !d.Unsettled() { // a pre-vote deposes no leader
		raceStaleCandidate(d, true)
	}
}

// serves reports whether a connected majority commits in good time. If not, the progress check gives the verdict.
func serves(d *tester, group []raft.NodeID) bool {
	if d.commit(group, 1) != raft.None {
		return true
	}
	d.endFaults()
	d.CheckProgress()
	return false
}

func stopFollowers(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	for _, id := range d.others(leader) {
		undo := d.stop(id)
		served := serves(d, without(d.voters(), id))
		undo()
		if !served || d.settle() == raft.None {
			return
		}
	}
	d.saw(withoutFollower, 1)
}

func stopLeader(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	from, bound := d.Trace().mark(), d.timeouts(silenceTimeouts)
	defer d.stop(leader)()
	acts := func(e *event) bool { return e.From != leader && (e.campaigns(e.From) || e.leads(e.From)) }
	deadline := d.World().Now() + bound
	if d.await(from, bound, acts) == nil && d.World().Now() >= deadline && !d.Over() && d.readsMessages() {
		// The progress check comes first, so that the bug has the same code as in other scenarios. It does not know that
		// a leader which is only paused or isolated has stopped.
		if !d.allows(subject.FaultCrash) || d.CheckProgress() {
			d.fail(noFailover, failure.Fields{
				Node: d.others(leader)[0], Peer: leader, Bound: bound, Stall: failure.StallNoCampaign,
			})
		}
	}
	if serves(d, without(d.voters(), leader)) {
		d.saw(withoutLeader, 1)
	}
}

// splitVotes leaves a bare majority whose nodes are all candidates of one term, so that one has to campaign again.
func splitVotes(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	v := openElection(d, leader, d.others(leader), d.majority())
	if v == nil {
		return
	}
	// The other nodes answer before they stop, so that no unanswered call can be taken for the cause of a stall. Their
	// votes stay held.
	rest := without(d.voters(), v.candidates...)
	v.deliver(d, func(m *wire.Message) bool { return slices.Contains(rest, m.To) }, rest...)
	for _, id := range rest {
		defer d.stop(id)()
	}
	d.split(v.candidates)
	d.favor(raft.None)
	if d.commit(v.candidates, 1) != raft.None {
		d.saw(afterSplitVote, 1)
	} else if d.allows(subject.FaultCrash) {
		d.CheckProgress()
	}
}

// raceStaleCandidate leaves a bare majority in which a node with a stale log campaigns five times as often as the
// others would. These include the leader if it is to be deposed. A node that restarts its timer for each request never
// campaigns. etcd's does so for each higher term, so that is a warning, unless no leader emerges with even clocks.
func raceStaleCandidate(d *tester, deposed bool) {
	leader, stale := leaveBehind(d)
	if leader == raft.None {
		return
	}
	eligible := d.others(leader, stale)
	if deposed {
		eligible = with(just(leader), eligible...)
		d.wait(d.timeouts(1)) // its election timer may fire while it leads, and must then be started again
	}
	eligible = eligible[:d.majority()-1]
	group, term := with(eligible, stale), d.Trace().Node(leader).term
	d.hold("this term's appends", just(leader), d.voters(), func(m *wire.Message) bool {
		return m.Kind.FromLeader() && m.Term == term
	})
	for _, id := range without(d.voters(), group...) {
		defer d.stop(id)()
	}
	from := d.Trace().mark()
	d.split(group)
	d.favor(stale)
	campaigned := d.await(from, d.timeouts(patience), func(e *event) bool {
		return e.campaigns(e.From) && slices.Contains(eligible, e.From)
	})
	asked := d.Trace().count(from, func(e *event) bool {
		return (e.deliveredTo(eligible[0], wire.Vote) || e.deliveredTo(eligible[0], wire.PreVote)) && e.From == stale
	})
	starved := campaigned == nil && asked >= repetitions && d.paces() && (!deposed || steppedDown(d.Trace(), from, leader))
	d.favor(raft.None)
	if deposed && campaigned == nil && !starved {
		return // the leader ignores candidates, or has not heard of this one
	}
	began := d.World().Now()
	if !serves(d, group) || asked == 0 {
		return
	}
	d.saw(againstStale, 1)
	if starved && !d.Over() && d.evidence.Warning == "" {
		d.evidence.Warning = fmt.Sprintf("%v restarts its election timer when it refuses a vote, so a stale candidate "+
			"can keep it from campaigning; with even clocks, failover took %v",
			eligible[0], (d.World().Now() - began).Round(time.Millisecond))
	}
}

// steppedDown reports whether a leader has entered a candidate's term since a mark, and has fallen silent. The refusal
// alone does not show that, because it may repeat the request's term.
func steppedDown(t *trace, from mark, leader raft.NodeID) bool {
	asked := t.since(from, func(e *event) bool { return e.deliveredTo(leader, wire.Vote) && adopted(t, e) })
	return len(asked) > 1 && t.first(asked[1].place, func(e *event) bool { return e.leads(leader) }) == nil
}
