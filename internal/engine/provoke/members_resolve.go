package provoke

import (
	"slices"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/wire"
	"raftsim/raft"
)

// This file finds out whether membership changes have taken effect. Once the requests have ended and a leader has
// committed an entry of its own, each of their entries is either committed or can never be.

// resolveMembers ends all faults, and reports whether [driver.voters] is then certain. It takes no further step of a
// join. Nodes that are down stay down.
func (d *driver) resolveMembers() bool {
	unconfirmed := func(r *request) bool { return !r.confirmed() && !r.resolved }
	d.Play.ForgetChanges()
	defer d.endFaults()
	if !slices.ContainsFunc(d.members.changes, unconfirmed) && len(d.Play.Doubts()) == 0 {
		return !d.over
	}
	d.wait(1) // a join is asked for after its node's boot
	resolve := resolveDoubts
	if d.watch.Capabilities().Has(capability.Logs) {
		resolve = awaitReportedMembers
	}
	for try := 0; try < attempts && !d.over; try++ {
		d.endFaults()
		if resolve(d, try) {
			for _, r := range d.members.changes {
				r.resolved = true
			}
			return !d.over
		}
	}
	d.missed("the cluster did not show whether its members had changed")
	return false
}

// awaitReportedMembers waits until a leader reports a committed configuration from which it takes no further step.
func awaitReportedMembers(d *driver, _ int) bool {
	leader := d.commit(d.participants(), 1)
	return leader != raft.None && d.until(d.timeouts(patience/3), func() bool {
		n, c := d.watch.Node(leader), d.watch.Members.Configuration
		promoted := func(m raft.Member) bool { return m.Promote && d.world.Up(m.ID) }
		return n.Up && n.Seen.Commit == n.Seen.LastIndex && n.Seen.ConfigurationIndex <= n.Seen.Commit && !c.Joint() &&
			!slices.ContainsFunc(c.Learners, promoted)
	})
}

// resolveDoubts consults the log, then the leader's quorum, and only then repeats a request.
func resolveDoubts(d *driver, try int) bool {
	settled := func() bool { return len(d.Play.Doubts()) == 0 }
	ended := d.until(d.timeouts(patience/2), func() bool {
		return !slices.ContainsFunc(d.Play.Doubts(), (*timeline.Request).InFlight)
	})
	d.wait(0)
	if settled() {
		return true
	}
	if try == 1 { // a removed node may have disrupted the first attempt
		mute(d, slices.DeleteFunc(d.voters(), func(id raft.NodeID) bool { return !d.Play.InDoubt(id) }))
	}
	leader := d.commit(d.participants(), 2) // a joint configuration ends with a second entry
	for _, r := range d.members.changes {
		doubts := d.Play.Doubts()
		if leader == raft.None || !slices.Contains(doubts, r.change) || !d.readsMessages() || !d.canWrite() {
			continue
		}
		// A server may never answer a request whose entry was replaced.
		took, known := effectInLog(d, leader, r)
		if !known && ended && len(doubts) == 1 && try == 0 {
			took, known = effectOnQuorum(d, leader, r.change)
		}
		// A leader may replicate to a joiner for a while before it appends the change.
		if known && (took || r.change.Step != operator.Voter || !mayStillGainVote(d, leader, r.change)) {
			resolveAs(d, leader, r.change, took)
		}
	}
	for _, r := range d.Play.Doubts() {
		if leader != raft.None && d.Play.InDoubt(r.Target) {
			repeatRequest(d, r)
		}
	}
	return settled()
}

func resolveAs(d *driver, leader raft.NodeID, r *timeline.Request, took bool) {
	if d.over || !slices.Contains(d.Play.Doubts(), r) {
		return
	}
	as, outcome := r.Before, "has had no effect"
	if took {
		as, outcome = r.Step, "has taken effect"
	}
	d.note("the leader %v shows that the request about %v %s", leader, r.Target, outcome)
	r.Resolve(leader, as)
	d.wait(d.moment())
}

func repeatRequest(d *driver, r *timeline.Request) {
	leader := d.commit(d.participants(), 1)
	if leader == raft.None || d.over {
		return
	}
	d.note("nothing shows the outcome of the request about %v, so it is repeated", r.Target)
	again := d.Play.Ask(leader, r.Target, r.Step)
	d.until(d.timeouts(patience)+d.bootTime(), func() bool { return !again.InFlight() })
	d.wait(d.moment())
}

// mayStillGainVote reports whether a leader is preparing a node that does not vote yet.
func mayStillGainVote(d *driver, leader raft.NodeID, r *timeline.Request) bool {
	from := d.trace.mark()
	if r.Before == operator.Learner && !d.followed(leader, just(r.Target)) {
		return true
	}
	return d.await(from, d.timeouts(1), func(e *event) bool {
		return e.leads(e.From) && (r.Before == operator.NonMember && e.To == r.Target || carriesConfiguration(e.Message))
	}) != nil
}

// effectInLog looks at the configuration entries that have been sent since a request. If a leader's log has none of
// them, the request has had no effect. Otherwise the last one decides, if it names its voters.
func effectInLog(d *driver, leader raft.NodeID, r *request) (took, known bool) {
	var kept *wire.Entry
	replaced, end := false, d.trace.Node(leader).led
	for _, e := range d.trace.since(r.from, func(e *event) bool { return !e.delivered }) {
		for i := range e.Entries {
			entry := &e.Entries[i]
			if !entry.Configuration {
				continue
			}
			switch term := d.watch.EntryTerm(end.term, min(entry.Index, end.index)); {
			case term == 0 || entry.Term == 0 || entry.Index == end.index && term == entry.Term:
				return false, false
			case term != entry.Term:
				replaced = true
			case kept == nil || entry.Index > kept.Index:
				kept = entry
			}
		}
	}
	c := r.change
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
func effectOnQuorum(d *driver, leader raft.NodeID, r *timeline.Request) (took, known bool) {
	if !changesVote(r) || !d.answersShowCommits() {
		return false, false
	}
	if leader == r.Target { // it has been elected since, unless it is the node that was asked
		return r.Step == operator.Voter, leader != r.At
	}
	rest := with(just(leader), without(d.voters(), leader, r.Target)...)
	group, needsTarget := rest[:(len(rest)+1)/2], len(rest)%2 == 0
	if needsTarget {
		if d.await(d.trace.mark(), d.heartbeats(2), func(e *event) bool { return e.follows(r.Target) }) == nil {
			return false, false
		}
		group = with(group, r.Target)
	}
	outcome := d.writeWithin(leader, group, d.timeouts(2)).outcome()
	votes := (outcome == writeCommitted) == needsTarget
	return votes == (r.Step == operator.Voter), outcome != writeUnclear
}
