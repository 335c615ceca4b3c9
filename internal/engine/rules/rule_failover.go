package rules

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/timers"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

var _ = situation.Define(72, failOver, rule.Rule{
	Name: "failover", Title: "any majority makes progress", Area: rule.Elections, Section: "§5.2", Nodes: 3,
	Needs: rule.Messages,
	About: "Each node stops in turn. Votes split. A node with a stale log campaigns more often than the one that can win.",
	Check: "election-safety", Code: "two-leaders",
	Failures: []string{"progress/no-campaign", "progress/no-failover", "progress/minority-keeps-leader"},
	Symptoms: []string{script.Progress, "refinement/campaign-in-same-term"},
	// Nodes that never campaign also leave a stale candidate without a winner.
	Consequences: []string{"progress/no-winner"},
}, situation.Requires(situation.Armed(noFailover), withoutFollower, withoutLeader, afterSplitVote, againstStale))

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

func failOver(d *situation.Tester) {
	if d.Group() != nil { // progress refers to the primary group
		return
	}
	const stalled = "the other nodes were too slow"
	d.Try(stopFollowers, stalled, withoutFollower)
	pending := d.Voters()
	for i := 0; i < driver.Attempts && !d.Unsettled(); i++ { // the second successor may be a former leader
		pending = nodeset.Without(pending, stopLeader(d))
	}
	for _, id := range pending { // an election may depend on one particular node
		if !d.Unsettled() && d.Lead(id) {
			stopLeader(d)
		}
	}
	d.Try(splitVotes, "no majority campaigned in one term", afterSplitVote)
	if !d.CanWrite() && !d.FindOwnWrites() {
		d.NeedsWrites(againstStale)
		return
	}
	d.Try(func(d *situation.Tester) { raceStaleCandidate(d, false) }, "the stale node's requests did not arrive",
		againstStale)
	if !d.PreVotes() && !d.Unsettled() { // a pre-vote deposes no leader
		raceStaleCandidate(d, true)
	}
}

// serves reports whether a connected majority commits in good time. If not, the progress check gives the verdict.
func serves(d *situation.Tester, group []raftdef.NodeID) bool {
	if d.Commit(group, 1) != raftdef.None {
		return true
	}
	d.RequireProgress(group)
	return false
}

func stopFollowers(d *situation.Tester) {
	leader := d.Settle()
	if leader == raftdef.None {
		return
	}
	for _, id := range d.Others(leader) {
		undo := d.Stop(id)
		served := serves(d, nodeset.Without(d.Voters(), id))
		undo()
		if !served || d.Settle() == raftdef.None {
			return
		}
	}
	d.Saw(withoutFollower, 1)
}

// stopLeader requires the other nodes to replace the leader. It returns the node that it has stopped, or raftdef.None.
func stopLeader(d *situation.Tester) raftdef.NodeID {
	leader := d.Settle()
	if leader == raftdef.None {
		return raftdef.None
	}
	from, bound := d.Trace().Mark(), d.Timeouts(driver.SilenceTimeouts)
	defer d.Stop(leader)()
	acts := func(e *trace.Event) bool { return e.From != leader && (e.Campaigns(e.From) || e.Leads(e.From)) }
	deadline := d.World().Now() + bound
	if d.Await(from, bound, acts) == nil && d.World().Now() >= deadline && !d.Over() && d.ReadsMessages() {
		// The progress check comes first, so that the bug has the same code as in other scenarios. It does not know that
		// a leader which is only paused or isolated has stopped.
		f := failure.Fields{Node: d.Others(leader)[0], Peer: leader, Bound: bound, Stall: failure.StallNoCampaign}
		continues := true
		if d.Allows(subject.FaultCrash) {
			continues = d.CheckProgress()
		} else if observe.Uncertain(d.Watch(), noFailover, f) { // only a client can show the failure
			continues = d.RequireProgress(d.Others(leader))
		}
		if continues {
			d.Fail(noFailover, f)
		}
	}
	if serves(d, nodeset.Without(d.Voters(), leader)) {
		d.Saw(withoutLeader, 1)
	}
	return leader
}

// splitVotes leaves a bare majority whose nodes are all candidates of one term, so that one has to campaign again.
func splitVotes(d *situation.Tester) {
	leader := d.Settle()
	v := situation.OpenSuccession(d, leader, d.Majority())
	if v == nil {
		return
	}
	// The other nodes answer before they stop, so that no unanswered call can be taken for the cause of a stall. Their
	// votes stay held.
	rest := nodeset.Without(d.Voters(), v.Candidates...)
	v.Deliver(d, func(m *wire.Message) bool { return slices.Contains(rest, m.To) }, rest...)
	for _, id := range rest {
		defer d.Stop(id)()
	}
	d.Split(v.Candidates)
	d.Favor(raftdef.None)
	if d.Commit(v.Candidates, 1) != raftdef.None {
		d.Saw(afterSplitVote, 1)
	} else if d.Allows(subject.FaultCrash) || d.Allows(subject.FaultPause) {
		d.CheckProgress() // a held vote would end the split, so it stays held
	} else {
		d.RequireProgress(v.Candidates)
	}
}

// raceStaleCandidate leaves a bare majority in which a node with a stale log campaigns five times as often as the
// others would. These include the leader if it is to be deposed. A node that restarts its timer for each request never
// campaigns. etcd's does so for each higher term, so that is a warning, unless no leader emerges with even clocks.
func raceStaleCandidate(d *situation.Tester, deposed bool) {
	leader, stale := leaveBehind(d)
	if leader == raftdef.None {
		return
	}
	eligible := d.Others(leader, stale)
	if deposed {
		eligible = nodeset.With(nodeset.Just(leader), eligible...)
		d.Wait(d.Timeouts(1)) // its election timer may fire while it leads, and must then be started again
	}
	eligible = eligible[:d.Majority()-1]
	group, term := nodeset.With(eligible, stale), d.Trace().Node(leader).Term
	d.Hold("this term's appends", nodeset.Just(leader), d.Voters(), func(m *wire.Message) bool {
		return m.Kind.FromLeader() && m.Term == term
	})
	for _, id := range nodeset.Without(d.Voters(), group...) {
		defer d.Stop(id)()
	}
	from := d.Trace().Mark()
	d.Split(group)
	d.Favor(stale)
	campaigned := d.Await(from, d.Timeouts(driver.Patience), func(e *trace.Event) bool {
		return e.Campaigns(e.From) && slices.Contains(eligible, e.From)
	})
	asked := d.Trace().Since(from, func(e *trace.Event) bool {
		return e.Delivered && e.From == stale && e.To == eligible[0] && timerRowFor(shouldNotPostpone, e.Kind).duty != ""
	})
	starved := campaigned == nil && len(asked) >= trace.Repetitions && d.Paces() &&
		(!deposed || steppedDown(d.Trace(), from, leader))
	d.Favor(raftdef.None)
	if deposed && campaigned == nil && !starved {
		return // the leader ignores candidates, or has not heard of this one
	}
	began := d.World().Now()
	if !serves(d, group) || len(asked) == 0 {
		return
	}
	d.Saw(againstStale, 1)
	if starved && !d.Over() && d.Evidence.Warning == "" {
		last := asked[len(asked)-1]
		f := failure.Fields{
			Node: last.To, Peer: stale, Term: raftdef.Term(last.Term), Name: last.Kind.String(), Count: uint64(len(asked)),
			Events: []uint64{last.ID},
		}
		d.Warn(timers.RestartedByRefusal, f, fmt.Sprintf("%v restarts its election timer for %s, so a stale candidate "+
			"can keep it from campaigning; with even clocks, failover took %v",
			eligible[0], timerRowFor(shouldNotPostpone, asked[0].Kind).message,
			(d.World().Now()-began).Round(time.Millisecond)))
	}
}

// steppedDown reports whether a leader has entered a candidate's term since a mark, and has fallen silent. The refusal
// alone does not show that, because it may repeat the request's term.
func steppedDown(t *trace.Trace, from trace.Mark, leader raftdef.NodeID) bool {
	asked := t.Since(from, func(e *trace.Event) bool {
		return e.DeliveredTo(leader, wire.Vote) && situation.Adopted(t, e)
	})
	return len(asked) > 1 && t.First(asked[1].Place, func(e *trace.Event) bool { return e.Leads(leader) }) == nil
}
