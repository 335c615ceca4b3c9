package driver

import (
	"slices"

	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/trace"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file finds out whether membership changes have taken effect. Once the requests have ended and a leader has
// committed an entry of its own, each of their entries is either committed or can never be.

// ResolveMembers ends all faults, and reports whether [Driver.Voters] is then certain. It takes no further step of a
// join. Nodes that are down stay down.
func (d *Driver) ResolveMembers() bool {
	unconfirmed := func(r *Request) bool { return !r.Confirmed() && !r.resolved }
	d.Play.ForgetChanges()
	defer d.EndFaults()
	if !slices.ContainsFunc(d.members.changes, unconfirmed) && len(d.Play.Doubts()) == 0 {
		return !d.over
	}
	d.Wait(1) // a join is asked for after its node's boot
	resolve := resolveDoubts
	if d.watch.Capabilities().Has(capability.Logs) {
		resolve = awaitReportedMembers
	}
	for try := 0; try < Attempts && !d.over; try++ {
		d.EndFaults()
		if resolve(d, try) {
			for _, r := range d.members.changes {
				r.resolved = true
			}
			return !d.over
		}
	}
	d.Missed("the cluster did not show whether its members had changed")
	return false
}

// awaitReportedMembers waits until a leader reports a committed configuration from which it takes no further step.
func awaitReportedMembers(d *Driver, _ int) bool {
	leader := d.Commit(d.Participants(), 1)
	return leader != raftdef.None && d.Until(d.Timeouts(Patience/3), func() bool {
		n, c := d.watch.Node(leader), d.watch.Members.Configuration
		promoted := func(m raftdef.Member) bool { return m.Promote && d.world.Up(m.ID) }
		return n.Up && n.Seen.Commit == n.Seen.LastIndex && n.Seen.ConfigurationIndex <= n.Seen.Commit && !c.Joint() &&
			!slices.ContainsFunc(c.Learners, promoted)
	})
}

// resolveDoubts consults the log, then the leader's quorum, and only then repeats a request.
func resolveDoubts(d *Driver, try int) bool {
	settled := func() bool { return len(d.Play.Doubts()) == 0 }
	ended := d.Until(d.Timeouts(Patience/2), func() bool {
		return !slices.ContainsFunc(d.Play.Doubts(), (*timeline.Request).InFlight)
	})
	d.Wait(0)
	if settled() {
		return true
	}
	if try == 1 { // a removed node may have disrupted the first attempt
		mute(d, slices.DeleteFunc(d.Voters(), func(id raftdef.NodeID) bool { return !d.Play.InDoubt(id) }))
	}
	leader := d.Commit(d.Participants(), 2) // a joint configuration ends with a second entry
	for _, r := range d.members.changes {
		doubts := d.Play.Doubts()
		if leader == raftdef.None || !slices.Contains(doubts, r.Change) || !d.ReadsMessages() || !d.CanWrite() {
			continue
		}
		// A server may never answer a request whose entry was replaced.
		took, known := effectInLog(d, leader, r)
		if !known && ended && len(doubts) == 1 && try == 0 {
			took, known = effectOnQuorum(d, leader, r.Change)
			known = known && (took || !timeline.MayBePassedOn(r.Change))
		}
		// A leader may replicate to a joiner for a while before it appends the change.
		if known && (took || r.Change.Step != operator.Voter || !mayStillGainVote(d, leader, r.Change)) {
			resolveAs(d, leader, r.Change, took)
		}
	}
	for _, r := range d.Play.Doubts() {
		if leader != raftdef.None && d.Play.InDoubt(r.Target) {
			repeatRequest(d, r)
		}
	}
	return settled()
}

func resolveAs(d *Driver, leader raftdef.NodeID, r *timeline.Request, took bool) {
	if d.over || !slices.Contains(d.Play.Doubts(), r) {
		return
	}
	as, outcome := r.Before, "has had no effect"
	if took {
		as, outcome = r.Step, "has taken effect"
	}
	d.Note("the leader %v shows that the request about %v %s", leader, r.Target, outcome)
	r.Resolve(leader, as)
	d.Wait(d.Moment())
}

func repeatRequest(d *Driver, r *timeline.Request) {
	leader := d.Commit(d.Participants(), 1)
	if leader == raftdef.None || d.over {
		return
	}
	d.Note("nothing shows the outcome of the request about %v, so it is repeated", r.Target)
	again := d.Play.Ask(leader, r.Target, r.Step)
	d.Until(d.Timeouts(Patience)+d.BootTime(), func() bool { return !again.InFlight() })
	d.Wait(d.Moment())
}

// mayStillGainVote reports whether a leader is preparing a node that does not vote yet.
func mayStillGainVote(d *Driver, leader raftdef.NodeID, r *timeline.Request) bool {
	from := d.trace.Mark()
	if r.Before == operator.Learner && !d.Followed(leader, nodeset.Just(r.Target)) {
		return true
	}
	return d.Await(from, d.Timeouts(1), func(e *trace.Event) bool {
		return e.Leads(e.From) && (r.Before == operator.NonMember && e.To == r.Target ||
			trace.CarriesConfiguration(e.Message))
	}) != nil
}

// effectInLog looks at the configuration entries that have been sent since a request. If a leader's log has none of
// them, the request has had no effect. Otherwise the last one decides, if it names its voters.
func effectInLog(d *Driver, leader raftdef.NodeID, r *Request) (took, known bool) {
	var kept *wire.Entry
	replaced, end := false, d.trace.Node(leader).Led
	for _, e := range d.trace.Since(r.From, func(e *trace.Event) bool { return !e.Delivered }) {
		for i := range e.Entries {
			entry := &e.Entries[i]
			if !entry.Configuration {
				continue
			}
			switch term := d.watch.EntryTerm(end.Term, min(entry.Index, end.Index)); {
			case term == 0 || entry.Term == 0 || entry.Index == end.Index && term == entry.Term:
				return false, false
			case term != entry.Term:
				replaced = true
			case kept == nil || entry.Index > kept.Index:
				kept = entry
			}
		}
	}
	c := r.Change
	switch {
	case kept == nil:
		return false, replaced
	case kept.Members == nil || len(kept.Members.Outgoing) > 0 || !changesVote(c):
		return false, false
	}
	return slices.Contains(kept.Members.Voters, c.Target) == (c.Step == operator.Voter), true
}

func changesVote(r *timeline.Request) bool {
	return (r.Step == operator.Voter) != (r.Before == operator.Voter)
}

// effectOnQuorum has a leader write within a group that is a quorum only with, or only without, the target's vote.
func effectOnQuorum(d *Driver, leader raftdef.NodeID, r *timeline.Request) (took, known bool) {
	if !changesVote(r) || !d.AnswersShowCommits() {
		return false, false
	}
	if leader == r.Target { // it has been elected since, unless it is the node that was asked
		return r.Step == operator.Voter, leader != r.At
	}
	rest := nodeset.With(nodeset.Just(leader), nodeset.Without(d.Voters(), leader, r.Target)...)
	if d.Quorums().Departs(len(rest)) || d.Quorums().Departs(len(rest)+1) {
		return false, false
	}
	group, needsTarget := rest[:(len(rest)+1)/2], len(rest)%2 == 0
	if needsTarget {
		if d.Await(d.trace.Mark(), d.Heartbeats(2), func(e *trace.Event) bool { return e.Follows(r.Target) }) == nil {
			return false, false
		}
		group = nodeset.With(group, r.Target)
	}
	outcome := d.WriteWithin(leader, group, d.Timeouts(2)).Outcome()
	votes := (outcome == WriteCommitted) == needsTarget
	return votes == (r.Step == operator.Voter), outcome != writeUnclear
}
