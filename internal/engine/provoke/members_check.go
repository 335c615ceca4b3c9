package provoke

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft"
)

// This file makes a leader show its configuration: by the nodes to which it sends, and by the groups within which it
// can commit. A leader that has acknowledged a write has applied every earlier change, so all designs must agree.

var (
	memberIgnored = failure.Define(failure.Kind{
		Check: script.Progress, Code: "member-ignored", Rule: failure.RuleKnowMembers,
		Detail: "{node} led term {term} and sent nothing to the member {peer} in {duration}, although both were " +
			"running and connected; the voters are [{voters}]",
		Summary: "{node} leads without replicating to {peer}, which is a member (dissertation §4.1)",
	})
	majorityIgnored = failure.Define(failure.Kind{
		Check: script.Progress, Code: "majority-ignored", Rule: failure.RuleKnowMembers,
		Detail: "{node}, leader of term {term}, failed {count} times to commit a write that [{group}] had stored, " +
			"a majority of the voters [{voters}]",
		Summary: "{node} waits for more than a majority of the voters {voters:and} (dissertation §4.1)",
	})
	voterPassive = failure.Define(failure.Kind{
		Check: script.Progress, Code: "voter-never-campaigns", Rule: failure.RuleKnowMembers,
		Detail: "{node}, one of the voters [{voters}], had the whole log and did not campaign in {duration} without a " +
			"leader",
		Summary: "{node} is a voter, but never campaigns (dissertation §4.1)",
	})
	wrongQuorum = failure.Define(failure.Kind{
		Check: "committed-entries", Code: "wrong-voters", Rule: failure.RuleOnlyVotersCount,
		Detail: "{node}, leader of term {term}, acknowledged a write that could reach only [{group}], which is no " +
			"majority of the voters [{voters}]",
		Summary: "{node} commits a write among {group:and}, but the voters are {voters:and} (dissertation §4.1)",
	})
)

// silenceTimeouts is how long a leader may send nothing to a member, in election timeouts. Like the bound of the
// progress check, it covers the backoff after failed connections.
const silenceTimeouts = 40

// checkFollowers checks a leader of a healed cluster against the certain members. It may cost the node its leadership.
// It reports whether all parts of the check have taken place.
func checkFollowers(d *driver, leader raft.NodeID) bool {
	d.members.minorityWrite = groupWrite{}
	if len(d.Play.Doubts()) > 0 || !d.readsMessages() || d.watch.Capabilities().MaxVoters > 0 {
		return false
	}
	if !checkReplication(d, leader) {
		return false
	}
	if len(d.members.changes) == 0 {
		return true
	}
	return answersShowCommits(d) && checkMajoritySuffices(d, leader) && checkMinorityFails(d, leader)
}

// failAfterWait reports that something has not happened in time, unless a snapshot loop has cut a wait short.
func failAfterWait(d *driver, kind *failure.Kind, f failure.Fields) {
	if !d.over && !d.loop.endedWait {
		d.fail(kind, f)
	}
}

// answersShowCommits reports whether an acknowledged write is a committed one.
func answersShowCommits(d *driver) bool {
	return d.clients != nil && !d.AnsweredEarly() && !d.watch.Capabilities().WritesOnlyAccepted
}

func leaderFields(d *driver, leader raft.NodeID, group []raft.NodeID) failure.Fields {
	return failure.Fields{
		Node: leader, Term: raft.Term(d.trace.nodes[leader].led.term), Voters: d.voters(),
		Group: slices.Sorted(slices.Values(group)),
	}
}

// runningMembers is [driver.running] with the learners.
func runningMembers(d *driver) (ids []raft.NodeID) {
	for _, n := range d.watch.Running() {
		if !d.world.Damaged(n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// checkVoterCampaigns requires a voter that has not campaigned since a mark to do so in isolation. An initial node
// may be configured never to lead, so it must have campaigned before.
func checkVoterCampaigns(d *driver, from mark, id raft.NodeID) {
	campaigns := func(e *event) bool { return e.campaigns(id) || e.leads(id) }
	able := d.trace.nodes[id].ran || int(id) > d.cluster.Nodes
	if !able || d.trace.first(from, campaigns) != nil || d.settle() == raft.None || !slices.Contains(d.running(), id) {
		return
	}
	d.split(without(d.voters(), id))
	if d.await(from, d.timeouts(silenceTimeouts), campaigns) == nil && !d.over {
		failAfterWait(d, voterPassive, failure.Fields{Node: id, Voters: d.voters(), Duration: d.timeouts(silenceTimeouts)})
	}
}

// checkReplication waits until a leader has sent a request to every running member, and they have caught up. An ignored
// member campaigns, so a leader that is deposed meanwhile is elected again. It owes nothing to a node that has left.
func checkReplication(d *driver, leader raft.NodeID) bool {
	members := without(runningMembers(d), leader)
	silent, from, began := slices.Clone(members), d.trace.mark(), d.world.Now()
	left := func(id raft.NodeID) bool { return d.watch.Members.Find(id) == nil }
	reached := func() bool {
		for _, e := range d.trace.since(from, func(e *event) bool { return e.leads(leader) }) {
			silent = without(silent, e.To)
		}
		silent, from = slices.DeleteFunc(silent, left), d.trace.mark()
		return len(silent) == 0
	}
	for rounds := 0; ; rounds++ {
		d.until(d.timeouts(1+rounds), func() bool { return reached() || d.leader() != leader })
		if len(silent) == 0 {
			break
		}
		if waited := d.world.Now() - began; rounds >= repetitions && waited > d.timeouts(silenceTimeouts)+d.bootTime() {
			f := leaderFields(d, leader, nil)
			f.Peer, f.Duration = silent[0], waited.Round(time.Second)
			failAfterWait(d, memberIgnored, f)
			return false
		}
		down := func(id raft.NodeID) bool { return !left(id) && !d.world.Up(id) }
		if !makeLeader(d, leader) || slices.ContainsFunc(silent, down) {
			return false
		}
		d.until(d.heartbeats(1), reached)
	}
	if d.followed(leader, slices.DeleteFunc(members, left)) {
		return true
	}
	d.over = d.over || !d.CheckProgress()
	return !d.over
}

// byChange returns the other running voters. Those that requests were about come first, because a wrong configuration
// is likely to lack them.
func byChange(d *driver, leader raft.NodeID) []raft.NodeID {
	latest := func(id raft.NodeID) (place int) {
		for i, r := range d.members.changes {
			if r.change.Target == id {
				place = i + 1
			}
		}
		return place
	}
	ids := without(d.running(), leader)
	slices.SortStableFunc(ids, func(a, b raft.NodeID) int { return cmp.Compare(latest(b), latest(a)) })
	return ids
}

// checkMajoritySuffices requires a leader to commit with a bare majority of the voters.
func checkMajoritySuffices(d *driver, leader raft.NodeID) bool {
	others := byChange(d, leader)
	if len(others)+1 < d.majority() {
		return false
	}
	group := with(others[:d.majority()-1], leader)
	for range repetitions {
		if !makeLeader(d, leader) || !d.followed(leader, group) {
			return false
		}
		outcome := writeWithin(d, leader, group, d.timeouts(patience/3)).outcome()
		if outcome != writeStored {
			return outcome == writeCommitted
		}
	}
	if !d.loop.endedWait { // the writes have had their whole time
		f := leaderFields(d, leader, group)
		f.Count = repetitions
		failAfterWait(d, majorityIgnored, f)
	}
	return false
}

// checkMinorityFails requires that a leader does not commit with one voter less than a majority, whatever the learners
// and removed nodes acknowledge. The wait is short, so that the leader usually survives it.
func checkMinorityFails(d *driver, leader raft.NodeID) bool {
	others := byChange(d, leader)
	began := d.world.Now()
	if d.majority() < 2 || len(others)+2 < d.majority() || d.finish(d.timeouts(2), d.put(leader)) == 0 {
		return false
	}
	limit := 2*(d.world.Now()-began) + d.heartbeats(1)
	if !d.followed(leader, runningMembers(d)) {
		return false
	}
	slices.Reverse(others)
	group := slices.Concat(just(leader), others[:d.majority()-2], without(participants(d), d.voters()...))
	d.members.minorityWrite = writeWithin(d, leader, group, limit)
	outcome := d.members.minorityWrite.outcome()
	if outcome == writeCommitted {
		d.fail(wrongQuorum, leaderFields(d, leader, group))
	}
	return outcome == writeStored
}

// writeOutcome is what a write within a group has shown.
type writeOutcome int

const (
	writeUnclear writeOutcome = iota
	// writeStored: the group's members have acknowledged the entry, but the client got no success.
	writeStored
	writeCommitted
)

// groupWrite is the evidence about a write at a leader whose messages reach only a group.
type groupWrite struct {
	// handled is set if the leader had the time to handle the write, and stored if its group has acknowledged the entry.
	handled, stored bool
	// replaced is set if a later leader has appeared, to which the write may have been forwarded.
	replaced  bool
	succeeded bool
}

func (w groupWrite) outcome() writeOutcome {
	switch {
	case w.handled && w.succeeded && !w.replaced:
		return writeCommitted
	case w.handled && !w.succeeded && w.stored:
		return writeStored
	}
	return writeUnclear
}

// writeWithin writes at a leader whose messages reach only a group, and then ends all faults.
func writeWithin(d *driver, leader raft.NodeID, group []raft.NodeID, limit time.Duration) groupWrite {
	from, base := d.trace.mark(), d.trace.nodes[leader].led
	if d.leader() != leader {
		return groupWrite{}
	}
	defer d.endFaults()
	d.split(group)
	crawl(d, without(d.voters(), group...)...)
	succeeded := d.finish(limit, d.put(leader)) > 0
	lacks := func(id raft.NodeID) bool {
		acked := d.trace.nodes[id].acked
		// A leader may keep uncommitted entries from its learners, and then cannot count them.
		offered := d.trace.first(from, func(e *event) bool { return e.leads(leader) && e.To == id && e.End() > base.index })
		needed := d.watch.Members.Voter(id) || d.Play.InDoubt(id) || d.watch.Members.Find(id) != nil && offered != nil
		return id != leader && needed && (acked.term != base.term || acked.index <= base.index)
	}
	deposed := d.trace.first(from, func(e *event) bool { // by a candidate within the group
		return e.Term > base.term && e.delivered && e.To == leader && e.node.leading() &&
			e.at < d.trace.events[from].at+d.heartbeats(1)
	})
	return groupWrite{
		handled: !d.over && deposed == nil, stored: !slices.ContainsFunc(group, lacks), succeeded: succeeded,
		replaced: d.trace.first(from, func(e *event) bool { return e.Term > base.term && e.leads(e.From) }) != nil,
	}
}
