package membership

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file brings members back at new addresses. The leader stays the same, because a new one connects afresh.

const (
	movedInPlace   = "member(s) moved to a new address under one leader"
	movedByJoining = "node(s) joined again at a new address"
	// connectTimeout outlasts Linux's attempts to connect to the old address, which a correct leader may wait for.
	connectTimeout = 130 * time.Second
)

var newAddressIgnored = failure.Define(failure.Kind{
	Check: script.Progress, Code: "new-address-ignored", Rule: failure.RuleKnowMembers,
	Detail: "the member {peer} moved to a new address while {node} led term {term}, and no message of {node} " +
		"arrived there in {duration}",
	Summary: "{node} does not replicate to {peer} at its new address (dissertation §4.1)",
})

// tryNewAddresses tests the ways that the subject has. If it has none, the summary of a default run says so.
func tryNewAddresses(d *situation.Tester) {
	const missed = "the leader did not accept the new address, or was replaced"
	moves := d.Subject.Capabilities().Moves()
	if !moves.ByRejoining.Open() && d.Evidence.Count(joinedAgain) > 0 {
		d.Try(rejoinElsewhere, missed, movedByJoining)
	}
	if !moves.InPlace.Open() {
		d.Try(moveMember, missed, movedInPlace)
	}
}

// rejoinElsewhere removes a node, and adds it with an empty disk and a new address.
func rejoinElsewhere(d *situation.Tester) {
	leader, id := removeJoiner(d)
	mover, ok := d.World().Process(leader).(operator.Mover)
	if !ok {
		return
	}
	d.Wipe(id)
	relocate(d, mover, id)
	from, join := d.Trace().Mark(), d.Ask(driver.OpJoin, leader, id)
	limit := d.Timeouts(driver.Patience/2) + d.BootTime()
	if d.Until(limit, func() bool { return d.Watch().Members.Find(id) != nil }) && reachesNewAddress(d, from, leader, id) {
		d.Saw(movedByJoining, 1)
		d.Until(limit, join.Confirmed)
	}
}

// moveMember stops a follower, announces its new address, and starts it there with its data. The voters are an odd
// number, so a server that removes and adds the node for this never has a smaller quorum than the checks expect.
func moveMember(d *situation.Tester) {
	leader := settleMembers(d)
	if len(d.Voters())%2 == 0 {
		leader = resize(d, len(d.Voters())-1, movedInPlace)
	}
	mover, ok := d.World().Process(leader).(operator.Mover)
	if !ok || d.Over() || len(d.Voters()) < 3 {
		return
	}
	id := slices.Max(nodeset.Without(d.Voters(), leader, d.Subject.Capabilities().Cluster.Founder))
	d.Crash(id)
	if err := announce(d, mover, id); err != nil {
		if !d.Over() && !d.CutShort() { // the cluster may have either address now, so no later stall would show a bug
			d.Watch().Fault(fmt.Sprintf("the leader %v did not accept a new address for %v: %v; check members.move",
				leader, id, err))
			d.Wait(0)
		}
		return
	}
	relocate(d, mover, id)
	d.Restart(id)
	if reachesNewAddress(d, d.Trace().Mark(), leader, id) {
		d.Saw(movedInPlace, 1)
	}
}

// announce asks for a move until the leader accepts it, and otherwise returns the last error.
func announce(d *situation.Tester, leader operator.Mover, id raftdef.NodeID) (err error) {
	limit := d.Timeouts(driver.Patience)
	for i := 0; i < driver.Attempts && !d.Over(); i++ {
		answered := false
		err = fmt.Errorf("no answer within %v", limit)
		leader.AnnounceMove(id, func(outcome error) { answered, err = true, outcome })
		if d.Until(limit, func() bool { return answered }) && err == nil {
			break
		}
		d.Wait(d.Timeouts(1))
	}
	return err
}

func relocate(d *situation.Tester, via operator.Mover, id raftdef.NodeID) {
	if d.Over() {
		return
	}
	f := d.Open(script.Move{}.Verb(), id.String()+" gets a new address", id)
	d.Inject(f, func() {
		via.Relocate(id)
		f.Effects++
	})
}

// reachesNewAddress requires a message of a leader to arrive at a node. Nothing is delivered at the old address, so any
// delivery shows the new one. The node's vote requests are held, or else an election would repair the bug.
func reachesNewAddress(d *situation.Tester, from trace.Mark, leader, id raftdef.NodeID) bool {
	if !d.Subject.Capabilities().Moves().ByItself { // or else those requests may be its announcement
		defer d.Release(d.Hold("vote requests", nodeset.Just(id), nodeset.Without(d.Voters(), id), trace.Kinds(wire.Vote)))
	}
	term, limit := d.Trace().Node(leader).Led.Term, connectTimeout+d.Timeouts(driver.SilenceTimeouts)+d.BootTime()
	e := d.Await(from, limit, func(e *trace.Event) bool {
		return e.Kind.FromLeader() && (e.Term > term || e.Delivered && e.From == leader && e.To == id)
	})
	if e == nil && !d.Over() && d.Leader() == leader && d.World().Up(id) {
		f := probe.LeaderFields(d.Driver, leader, nil)
		f.Peer, f.Duration = id, limit.Round(time.Second)
		d.FailAfterWait(newAddressIgnored, f)
	}
	return e != nil && e.Term == term
}
