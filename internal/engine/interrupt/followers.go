package interrupt

import (
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/workload"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file has the probes for a node that replicates, but leaves its clients waiting. The progress check cannot see
// that, because its client moves on to another node.

// ignores reports whether a request gets neither a result nor a refusal. An error that leaves the outcome open counts
// as a refusal if it comes too early to be a timeout.
func ignores(d *driver.Driver, call *workload.Call) bool {
	d.Finish(d.Timeouts(2), call)
	if call.Done {
		return false
	}
	d.Finish(d.Timeouts(driver.Patience), call)
	return !d.Over() && !call.Refused && (!call.Done || call.Unknown)
}

// keepsIgnoring reports whether requests are ignored for as long as a connection may back off, while a node keeps
// leading all others in one term.
func keepsIgnoring(d *driver.Driver, leader raftdef.NodeID, request func() *workload.Call) bool {
	term, end := d.Watch().Node(leader).Seen.Term, d.World().Now()+d.Timeouts(driver.SilenceTimeouts)
	for !d.Over() && ignores(d, request()) && d.Leader() == leader && d.Watch().Node(leader).Seen.Term == term {
		if d.World().Now() >= end {
			return true
		}
	}
	return false
}

var followerIgnoresReads = failure.Define(failure.Kind{
	Check: script.Progress, Code: "follower-ignores-reads", About: failure.Votes,
	Detail: "{node} followed {peer} in an idle cluster, and neither served nor refused a read for {duration}, " +
		"although it answered a write and {peer} served a read",
	Summary: "{node} leaves reads unanswered while it follows {peer}",
})

// readAtIdleFollower requires a follower to serve or refuse a read, unless it ignores all clients.
func readAtIdleFollower(x *sweepTrial) {
	d, leader := x.d, x.d.Leader()
	followers := nodeset.Without(d.Running(), leader)
	if leader == raftdef.None || len(followers) == 0 || !d.Watch().Capabilities().Has(capability.FreshReads) {
		return
	}
	id := followers[max(slices.Index(followers, x.target), 0)]
	read := func() *workload.Call { return d.Clients().Get(id, driver.ContestedKey, d.Timeouts(driver.Patience)) }
	x.probed = true
	f := failure.Fields{Node: id, Peer: leader, Duration: d.Timeouts(driver.SilenceTimeouts), From: d.World().Now()}
	ignored := keepsIgnoring(d, leader, read)
	f.To = d.World().Now()
	if d.Watch().Subject.ConfirmsReads() {
		f.ByDesign = "if only your leader serves ReadIndex, set LeaderOnlyReads in subject.Stepped (docs/go-core.md)"
	}
	if ignored && d.Finish(d.Timeouts(2), d.ReadContested(leader)) > 0 &&
		!ignores(d, d.Put(id)) && d.Followed(leader, nodeset.Just(id)) {
		d.FailAfterWait(followerIgnoresReads, f)
	}
}

var followerIgnoresClients = failure.Define(failure.Kind{
	Check: script.Progress, Code: "follower-ignores-clients", About: failure.Votes,
	Detail: "{node} followed {peer} in term {term}, and neither served nor refused a request for {duration}, " +
		"although another follower did; it answered again after a restart",
	Summary: "{node} replicates from {peer}, but leaves its clients waiting until it is restarted",
})

// comparesFollowers reports whether the followers are servers that a fault may have left in different states.
func (x *sweepTrial) comparesFollowers() bool {
	d := x.d
	return x.hit != nil && x.Backlog == 0 && d.Play.Odd().Traits == 0 && d.ReadsMessages() && d.Clients() != nil &&
		d.Watch().Capabilities().Has(capability.Operated) && d.Allows(subject.FaultCrash)
}

// askEachFollower requires that the fault has left no follower unable to answer clients. Ignoring them may be a node's
// design, so it is a failure only if another follower answers, and this one does as a follower after a restart.
func askEachFollower(x *sweepTrial) {
	d, leader := x.d, x.d.Leader()
	if leader == raftdef.None {
		return
	}
	followers, asked := nodeset.Without(d.Running(), leader), d.World().Now()
	var calls []*workload.Call
	for _, id := range followers {
		calls = append(calls, d.Put(id))
	}
	d.Finish(d.Timeouts(1), calls...)
	answered := func(c *workload.Call) bool { return c.Done || c.Refused }
	x.probed = slices.ContainsFunc(calls, answered)
	waiting := slices.IndexFunc(calls, func(c *workload.Call) bool { return !answered(c) })
	if waiting < 0 || !x.probed {
		return
	}
	id, term := followers[waiting], d.Watch().Node(leader).Seen.Term
	write := func() *workload.Call { return d.Put(id) }
	follows := func() bool { return d.Leader() == leader && d.Followed(leader, nodeset.Just(id)) }
	if !follows() || !keepsIgnoring(d, leader, write) || !follows() {
		return
	}
	f := failure.Fields{
		Node: id, Peer: leader, Term: term, Duration: d.Timeouts(driver.SilenceTimeouts), From: asked, To: d.World().Now(),
	}
	d.Note("%v answers no client, so it is restarted for comparison", id)
	d.Crash(id)
	d.Restart(id)
	d.Wait(d.BootTime() + d.Timeouts(2)) // a node that is still starting refuses any request

	// The restart may have caused an election.
	x.probed = d.Lead(leader) && follows()
	if x.probed && !ignores(d, write()) {
		d.FailAfterWait(followerIgnoresClients, f)
	}
}
