package probe

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// This file makes a leader show its configuration: by the nodes to which it sends, and by the groups within which it
// can commit. A leader that has acknowledged a write has applied every earlier change, so all designs must agree.

var (
	MemberIgnored = failure.Define(failure.Kind{
		Check: script.Progress, Code: "member-ignored", Rule: failure.RuleKnowMembers,
		Detail: "{node} led term {term} and sent nothing to the member {peer} in {duration}, although both were " +
			"running and connected; the voters are [{voters}]",
		Summary: "{node} leads without replicating to {peer}, which is a member (dissertation §4.1)",
	})
	MajorityIgnored = failure.Define(failure.Kind{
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
	WrongQuorum = failure.Define(failure.Kind{
		Check: "committed-entries", Code: "wrong-voters", Rule: failure.RuleOnlyVotersCount,
		Detail: "{node}, leader of term {term}, acknowledged a write that could reach only [{group}], which is no " +
			"majority of the voters [{voters}]",
		Summary: "{node} commits a write among {group:and}, but the voters are {voters:and} (dissertation §4.1)",
	})
)

// CheckFollowers checks a leader of a healed cluster against the certain members. It may cost the node its leadership.
// It reports whether all parts of the check have taken place, and returns the write that it has confined to a minority,
// or the zero value.
func CheckFollowers(d *driver.Driver, leader raftdef.NodeID) (complete bool, minority driver.GroupWrite) {
	if len(d.Play.Doubts()) > 0 || !d.ReadsMessages() || d.Watch().Capabilities().MaxVoters > 0 ||
		!checkReplication(d, leader) {
		return false, minority
	}
	if len(d.Changes()) == 0 {
		return true, minority
	}
	if d.AnswersShowCommits() && checkMajoritySuffices(d, leader) {
		minority = checkMinorityFails(d, leader)
	}
	return minority.Outcome() == driver.WriteStored, minority
}

func LeaderFields(d *driver.Driver, leader raftdef.NodeID, group []raftdef.NodeID) failure.Fields {
	return failure.Fields{
		Node: leader, Term: raftdef.Term(d.Trace().Node(leader).Led.Term), Voters: d.Voters(),
		Group: slices.Sorted(slices.Values(group)),
	}
}

// runningMembers is [driver.Driver.Running] with the learners.
func runningMembers(d *driver.Driver) (ids []raftdef.NodeID) {
	for _, n := range d.Watch().Running() {
		if !d.World().Damaged(n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// CheckVoterCampaigns requires a voter that has not campaigned since a mark to do so in isolation. An initial node
// may be configured never to lead, so it must have campaigned before.
func CheckVoterCampaigns(d *driver.Driver, from trace.Mark, id raftdef.NodeID) {
	campaigns := func(e *trace.Event) bool { return e.Campaigns(id) || e.Leads(id) }
	able := d.Trace().Node(id).Ran || int(id) > d.Cluster().Nodes
	if !able || d.Trace().First(from, campaigns) != nil || d.Settle() == raftdef.None || !slices.Contains(d.Running(), id) {
		return
	}
	d.Split(nodeset.Without(d.Voters(), id))
	if d.Await(from, d.Timeouts(driver.SilenceTimeouts), campaigns) == nil && !d.Over() {
		d.FailAfterWait(voterPassive, failure.Fields{Node: id, Voters: d.Voters(),
			Duration: d.Timeouts(driver.SilenceTimeouts)})
	}
}

// checkReplication waits until a leader has sent a request to every running member, and they have caught up. An ignored
// member campaigns, so a leader that is deposed meanwhile is elected again. It owes nothing to a node that has left.
func checkReplication(d *driver.Driver, leader raftdef.NodeID) bool {
	members := nodeset.Without(runningMembers(d), leader)
	silent, from, began := slices.Clone(members), d.Trace().Mark(), d.World().Now()
	left := func(id raftdef.NodeID) bool { return d.Watch().Members.Find(id) == nil }
	reached := func() bool {
		for _, e := range d.Trace().Since(from, func(e *trace.Event) bool { return e.Leads(leader) }) {
			silent = nodeset.Without(silent, e.To)
		}
		silent, from = slices.DeleteFunc(silent, left), d.Trace().Mark()
		return len(silent) == 0
	}
	for rounds := 0; ; rounds++ {
		d.Until(d.Timeouts(1+rounds), func() bool { return reached() || d.Leader() != leader })
		if len(silent) == 0 {
			break
		}
		if waited := d.World().Now() - began; rounds >= trace.Repetitions &&
			waited > d.Timeouts(driver.SilenceTimeouts)+d.BootTime() {
			f := LeaderFields(d, leader, nil)
			f.Peer, f.Duration = silent[0], waited.Round(time.Second)
			d.FailAfterWait(MemberIgnored, f)
			return false
		}
		down := func(id raftdef.NodeID) bool { return !left(id) && !d.World().Up(id) }
		if !d.Lead(leader) || slices.ContainsFunc(silent, down) {
			return false
		}
		d.Until(d.Heartbeats(1), reached)
	}
	if d.Followed(leader, slices.DeleteFunc(members, left)) {
		return true
	}
	return d.CheckProgress()
}

// byChange returns the other running voters. Those that requests were about come first, because a wrong configuration
// is likely to lack them.
func byChange(d *driver.Driver, leader raftdef.NodeID) []raftdef.NodeID {
	latest := func(id raftdef.NodeID) (place int) {
		for i, r := range d.Changes() {
			if r.Change.Target == id {
				place = i + 1
			}
		}
		return place
	}
	ids := nodeset.Without(d.Running(), leader)
	slices.SortStableFunc(ids, func(a, b raftdef.NodeID) int { return cmp.Compare(latest(b), latest(a)) })
	return ids
}

// checkMajoritySuffices requires a leader to commit with a bare majority of the voters.
func checkMajoritySuffices(d *driver.Driver, leader raftdef.NodeID) bool {
	others := byChange(d, leader)
	if len(others)+1 < d.Majority() {
		return false
	}
	group := nodeset.With(others[:d.Majority()-1], leader)
	for range trace.Repetitions {
		if !d.Lead(leader) || !d.Followed(leader, group) {
			return false
		}
		outcome := d.WriteWithin(leader, group, d.Timeouts(driver.Patience/3)).Outcome()
		if outcome != driver.WriteStored {
			return outcome == driver.WriteCommitted
		}
	}
	if !d.CutShort() { // the writes have had their whole time
		f := LeaderFields(d, leader, group)
		f.Count = trace.Repetitions
		d.FailAfterWait(MajorityIgnored, f)
	}
	return false
}

// checkMinorityFails requires that a leader does not commit with one voter less than a quorum, whatever the learners
// and removed nodes acknowledge. The wait is short, so that the leader usually survives it.
func checkMinorityFails(d *driver.Driver, leader raftdef.NodeID) driver.GroupWrite {
	others := byChange(d, leader)
	began := d.World().Now()
	if d.Copies() < 2 || len(others)+2 < d.Copies() || d.Finish(d.Timeouts(2), d.Put(leader)) == 0 {
		return driver.GroupWrite{}
	}
	limit := 2*(d.World().Now()-began) + d.Heartbeats(1)
	if !d.Followed(leader, runningMembers(d)) {
		return driver.GroupWrite{}
	}
	slices.Reverse(others)
	group := slices.Concat(nodeset.Just(leader), others[:d.Copies()-2], nodeset.Without(d.Participants(), d.Voters()...))
	write := d.WriteWithin(leader, group, limit)
	if write.Outcome() == driver.WriteCommitted {
		d.Fail(WrongQuorum, LeaderFields(d, leader, group))
	}
	return write
}
