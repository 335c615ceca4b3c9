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

// checkFollowers checks a leader of a healed cluster against the certain members. It may cost the node its leadership.
// It reports whether all parts of the check have taken place, and returns the write that it has confined to a minority,
// or the zero value.
func checkFollowers(d *driver, leader raft.NodeID) (complete bool, minority groupWrite) {
	if len(d.Play.Doubts()) > 0 || !d.readsMessages() || d.Watch().Capabilities().MaxVoters > 0 ||
		!checkReplication(d, leader) {
		return false, minority
	}
	if len(d.Changes()) == 0 {
		return true, minority
	}
	if d.answersShowCommits() && checkMajoritySuffices(d, leader) {
		minority = checkMinorityFails(d, leader)
	}
	return minority.outcome() == writeStored, minority
}

func leaderFields(d *driver, leader raft.NodeID, group []raft.NodeID) failure.Fields {
	return failure.Fields{
		Node: leader, Term: raft.Term(d.Trace().Node(leader).led.term), Voters: d.voters(),
		Group: slices.Sorted(slices.Values(group)),
	}
}

// runningMembers is [driver.running] with the learners.
func runningMembers(d *driver) (ids []raft.NodeID) {
	for _, n := range d.Watch().Running() {
		if !d.World().Damaged(n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// checkVoterCampaigns requires a voter that has not campaigned since a mark to do so in isolation. An initial node
// may be configured never to lead, so it must have campaigned before.
func checkVoterCampaigns(d *driver, from mark, id raft.NodeID) {
	campaigns := func(e *event) bool { return e.campaigns(id) || e.leads(id) }
	able := d.Trace().Node(id).ran || int(id) > d.Cluster().Nodes
	if !able || d.Trace().first(from, campaigns) != nil || d.settle() == raft.None || !slices.Contains(d.running(), id) {
		return
	}
	d.split(without(d.voters(), id))
	if d.await(from, d.timeouts(silenceTimeouts), campaigns) == nil && !d.Over() {
		d.failAfterWait(voterPassive, failure.Fields{Node: id, Voters: d.voters(), Duration: d.timeouts(silenceTimeouts)})
	}
}

// checkReplication waits until a leader has sent a request to every running member, and they have caught up. An ignored
// member campaigns, so a leader that is deposed meanwhile is elected again. It owes nothing to a node that has left.
func checkReplication(d *driver, leader raft.NodeID) bool {
	members := without(runningMembers(d), leader)
	silent, from, began := slices.Clone(members), d.Trace().mark(), d.World().Now()
	left := func(id raft.NodeID) bool { return d.Watch().Members.Find(id) == nil }
	reached := func() bool {
		for _, e := range d.Trace().since(from, func(e *event) bool { return e.leads(leader) }) {
			silent = without(silent, e.To)
		}
		silent, from = slices.DeleteFunc(silent, left), d.Trace().mark()
		return len(silent) == 0
	}
	for rounds := 0; ; rounds++ {
		d.until(d.timeouts(1+rounds), func() bool { return reached() || d.leader() != leader })
		if len(silent) == 0 {
			break
		}
		if waited := d.World().Now() - began; rounds >= repetitions && waited > d.timeouts(silenceTimeouts)+d.bootTime() {
			f := leaderFields(d, leader, nil)
			f.Peer, f.Duration = silent[0], waited.Round(time.Second)
			d.failAfterWait(memberIgnored, f)
			return false
		}
		down := func(id raft.NodeID) bool { return !left(id) && !d.World().Up(id) }
		if !d.makeLeader(leader) || slices.ContainsFunc(silent, down) {
			return false
		}
		d.until(d.heartbeats(1), reached)
	}
	if d.followed(leader, slices.DeleteFunc(members, left)) {
		return true
	}
	return d.CheckProgress()
}

// byChange returns the other running voters. Those that requests were about come first, because a wrong configuration
// is likely to lack them.
func byChange(d *driver, leader raft.NodeID) []raft.NodeID {
	latest := func(id raft.NodeID) (place int) {
		for i, r := range d.Changes() {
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
		if !d.makeLeader(leader) || !d.followed(leader, group) {
			return false
		}
		outcome := d.writeWithin(leader, group, d.timeouts(patience/3)).outcome()
		if outcome != writeStored {
			return outcome == writeCommitted
		}
	}
	if !d.CutShort() { // the writes have had their whole time
		f := leaderFields(d, leader, group)
		f.Count = repetitions
		d.failAfterWait(majorityIgnored, f)
	}
	return false
}

// checkMinorityFails requires that a leader does not commit with one voter less than a majority, whatever the learners
// and removed nodes acknowledge. The wait is short, so that the leader usually survives it.
func checkMinorityFails(d *driver, leader raft.NodeID) groupWrite {
	others := byChange(d, leader)
	began := d.World().Now()
	if d.majority() < 2 || len(others)+2 < d.majority() || d.finish(d.timeouts(2), d.put(leader)) == 0 {
		return groupWrite{}
	}
	limit := 2*(d.World().Now()-began) + d.heartbeats(1)
	if !d.followed(leader, runningMembers(d)) {
		return groupWrite{}
	}
	slices.Reverse(others)
	group := slices.Concat(just(leader), others[:d.majority()-2], without(d.participants(), d.voters()...))
	write := d.writeWithin(leader, group, limit)
	if write.outcome() == writeCommitted {
		d.fail(wrongQuorum, leaderFields(d, leader, group))
	}
	return write
}
