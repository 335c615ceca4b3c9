package membership

import (
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file tests the elections of a node that is leaving the cluster: it must campaign until its removal is committed
// (Raft dissertation §4.2.2), and should not disturb the others afterwards (§4.2.3).

var leavingNodeAbstains = failure.Define(failure.Kind{
	Check: script.Progress, Code: "leaving-node-abstains", Rule: failure.RuleLeavingCampaigns, About: failure.Votes,
	Detail: "[{group}], a majority of the voters [{voters}], elected no leader in {duration}: {node}, whose " +
		"uncommitted removal makes its log the most recent, refused {count} requests and never campaigned",
	Summary: "{node} stops campaigning before its removal is committed, so no leader is elected (dissertation §4.2.2)",
})

// electLeavingNode deposes a leader of four voters whose own removal is in its log alone, and isolates a follower. The
// two others need its vote, which it refuses for their logs. They are a majority of the new voters, so it can win.
func electLeavingNode(d *situation.Tester) {
	old := resize(d, 4, leavingCandidate)
	if old == raftdef.None {
		return
	}
	voters, base := d.Voters(), d.Trace().Node(old).Led
	group := nodeset.With(d.Others(old)[1:], old)
	appends := d.Hold("this term's appends", nodeset.Just(old), voters, func(m *wire.Message) bool {
		return m.Kind.FromLeader() && m.Term == base.Term
	})
	confine(d, old, old)
	d.Ask(driver.OpRemove, old, old)
	if !d.Until(d.Heartbeats(4), func() bool { return d.Trace().Node(old).Led.Index > base.Index }) {
		d.Cannot("the leader did not append its own removal", leavingCandidate)
		return
	}
	d.Wait(d.Moment()) // for its sync
	term := base.Term
	if d.Allows(subject.FaultCrash) {
		d.Crash(old)
		d.Split(group)
		d.Restart(old)
	} else {
		term = deposeFromOutside(d, old, group, appends)
		if term == 0 {
			return
		}
	}
	d.Favor(raftdef.None)
	from, bound := d.Trace().Mark(), d.Timeouts(driver.SilenceTimeouts)
	campaigns := func(e *trace.Event) bool { return e.Campaigns(old) }
	acted := d.Await(from, bound+d.BootTime(), func(e *trace.Event) bool {
		return campaigns(e) || e.Leads(e.From) && e.Term > term
	})
	for _, e := range d.Trace().Since(from, func(e *trace.Event) bool { return e.Leads(old) }) {
		from = e.Place // a node that still believes it is the leader has no reason to campaign
	}
	switch asked := requestsInVain(d.Trace().Events(from), old); {
	case acted == nil && asked >= trace.Repetitions:
		d.FailAfterWait(leavingNodeAbstains, failure.Fields{
			Node: old, Group: group, Voters: voters, Count: uint64(asked), Duration: bound,
		})
	case acted != nil && campaigns(acted):
		// Its silence would have blocked the others only if it has kept the entry.
		d.SawTested(leavingCandidate, acted.Index > base.Index)
		d.LeaderAmong(group, d.Timeouts(driver.Patience))
	}
}

// deposeFromOutside ends the term of an isolated leader, and changes no log in its group. The voter outside the group
// wins an election, and is isolated before its first append arrives. The group then rejects the old leader's held
// appends. It returns the new term, or 0 if the election fails.
func deposeFromOutside(d *situation.Tester, old raftdef.NodeID, group []raftdef.NodeID, appends *driver.Hold) int64 {
	rest, successor := d.Others(old), nodeset.Without(d.Voters(), group...)[0]
	d.Hold("appends", nodeset.Just(successor), group, trace.FromLeader)
	d.Split(rest)
	if !d.Elect(successor, rest) {
		return 0
	}
	term := d.Trace().Node(successor).Term
	unaware := func(id raftdef.NodeID) bool { return d.Trace().Node(id).Term < term }
	if !d.Until(d.Heartbeats(1), func() bool { return !slices.ContainsFunc(rest, unaware) }) {
		return 0
	}
	d.Split(group)
	d.Release(appends)
	return term
}

// timeOutRemovedNode removes a follower that never learns of it, and lets its timer fire. The paper's algorithm allows
// the disruption that follows, so that is a warning.
func timeOutRemovedNode(d *situation.Tester) {
	voters := 4 // so that three remain for a later test
	if d.Spare() == raftdef.None {
		voters = 3
	}
	leader := resize(d, voters, removedCandidate)
	if leader == raftdef.None {
		return
	}
	removed := d.Others(leader)[0]
	rest := nodeset.Without(d.Voters(), removed)
	d.Hold("appends", rest, nodeset.Just(removed), trace.FromLeader)
	d.Crawl(removed)
	if !perform(d, driver.OpRemove, leader, removed) || d.Commit(rest, 1) != leader || !d.Followed(leader, rest) {
		return
	}
	from, term := d.Trace().Mark(), d.Trace().Node(leader).Term
	d.Pace(driver.EvenClock, removed)
	d.Wait(d.Timeouts(trace.Repetitions))
	request := d.Trace().First(from, func(e *trace.Event) bool {
		return e.From == removed && e.Delivered && e.Kind == wire.Vote && e.Term > term
	})
	deposed := d.Trace().First(from, func(e *trace.Event) bool {
		return e.From != removed && e.Campaigns(e.From) && e.Term > term
	})
	switch {
	case deposed == nil:
		d.Saw(removedCandidate, 1)
	case request != nil && request.Place < deposed.Place && !d.Over():
		d.Saw(removedCandidate, 1)
		f := failure.Fields{Node: removed, Peer: leader, Events: []uint64{request.ID}}
		d.Warn(removedNodeDisrupts, f, f.Expand(removedNodeDisrupts.Detail)+"; "+removedNodeDisrupts.Rule)
	}
}

var removedNodeDisrupts = failure.Define(failure.Kind{
	Check: script.Promises, Code: "removed-node-deposes-leader",
	Detail: "{node} deposed the leader {peer} after its own removal",
	Rule:   "voters that ignore candidates while they hear from a leader prevent that (dissertation §4.2.3)",
})
