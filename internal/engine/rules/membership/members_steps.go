// Package membership defines the rules of membership changes, leadership transfers and leases, one in each file.
package membership

import (
	"fmt"
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file has the steps that the rules of membership share.

// Gap returns the reason why a subject lacks the operations that a rule needs, or the zero Gap.
func Gap(under *subject.Subject, caps capability.Set, r *rule.Rule, without []string) capability.Gap {
	gap, fault := driver.OperationGap(under, caps, driver.OpRemove), subject.FaultMembership
	switch {
	case r.Needs&rule.Transfers != 0:
		gap, fault = driver.OperationGap(under, caps, driver.OpTransfer), subject.FaultTransfer
	case r.Needs&rule.Members == 0:
		return capability.Gap{}
	case gap.Open():
		gap = driver.OperationGap(under, caps, driver.OpJoin)
	}
	if !gap.Open() && !driver.Allowed(under, without, fault) {
		return driver.Excluded(fault)
	}
	return gap
}

// HasOperations reports whether a subject has the membership changes or transfers that a rule needs.
func HasOperations(under *subject.Subject, r *rule.Rule) bool {
	return !Gap(under, under.Capabilities(), r, nil).Open()
}

// supports reports whether the subject has an operation, and otherwise records that for the situations that need it.
func supports(d *situation.Tester, op driver.Operation, whats ...string) bool {
	caps, fault := d.Watch().Capabilities(), subject.FaultMembership
	if op == driver.OpTransfer {
		fault = subject.FaultTransfer
	}
	switch gap := driver.OperationGap(d.Subject, caps, op); {
	case op == driver.OpLearn && !d.Subject.Has(subject.Learners) &&
		!driver.OperationGap(d.Subject, caps, driver.OpJoin).Open():
		d.Moot("nodes are declared to join as voters", whats...)
	case gap.Open():
		d.CannotUntil(gap.Reason, gap.Remedy, whats...)
	case !d.Allows(fault):
		d.Cannot(driver.Excluded(fault).Reason, whats...)
	default:
		return true
	}
	return false
}

// settleMembers is [driver.Driver.Settle] after changes whose outcomes may be unknown. It restarts the voters.
func settleMembers(d *situation.Tester) raftdef.NodeID {
	d.Restart(d.Voters()...)
	d.Wait(0)
	if !d.ResolveMembers() {
		d.SetUnsettled(true)
		return raftdef.None
	}
	return d.Settle()
}

// perform asks a leader for an operation, and reports whether it has completed. A leader may refuse for a moment, so
// the request is repeated.
func perform(d *situation.Tester, op driver.Operation, leader, target raftdef.NodeID) bool {
	for i := 0; i < driver.Attempts && target != raftdef.None && d.Leader() == leader; i++ {
		if d.Until(d.Timeouts(driver.Patience/2)+d.BootTime(), d.Ask(op, leader, target).Confirmed) {
			return true
		}
	}
	return false
}

// resize adds or removes voters until there are a number of them, and returns the settled leader, or raftdef.None.
func resize(d *situation.Tester, voters int, whats ...string) raftdef.NodeID {
	leader := settleMembers(d)
	for leader != raftdef.None && len(d.Voters()) != voters {
		op, target := driver.OpJoin, d.Spare()
		if len(d.Voters()) > voters {
			op, target = driver.OpRemove, slices.Max(nodeset.Without(d.Voters(), leader))
		}
		if !supports(d, op, whats...) || !perform(d, op, leader, target) {
			return raftdef.None
		}
		leader = settleMembers(d)
	}
	return leader
}

// learnerOf returns a learner that has caught up with a leader, or raftdef.None. It adds one if there is none.
func learnerOf(d *situation.Tester, leader raftdef.NodeID) raftdef.NodeID {
	id := d.Spare()
	learners := d.Watch().Members.Configuration.Learners
	if i := slices.IndexFunc(learners, func(m raftdef.Member) bool { return d.Play.AskedAbout(m.ID) }); i >= 0 {
		id = learners[i].ID
	} else if leader == raftdef.None || !perform(d, driver.OpLearn, leader, id) {
		return raftdef.None
	}
	if leader == raftdef.None || !d.Followed(leader, nodeset.With(d.Voters(), id)) {
		return raftdef.None
	}
	return id
}

// limitedToThree reports whether the cluster cannot have more than three voters, and if so records that for the
// situations that need more.
func limitedToThree(d *situation.Tester, whats ...string) bool {
	gap := driver.OperationGap(d.Subject, d.Watch().Capabilities(), driver.OpJoin)
	if len(d.Voters()) > 3 || !gap.Open() {
		return false
	}
	d.CannotUntil("it needs more than three voters, and "+gap.Reason, gap.Remedy, whats...)
	return true
}

// changeVoters adds a voter if it can, and otherwise removes one that is not spared. It reports whether it did.
func changeVoters(d *situation.Tester, leader raftdef.NodeID, spared ...raftdef.NodeID) bool {
	caps := d.Watch().Capabilities()
	if !driver.OperationGap(d.Subject, caps, driver.OpJoin).Open() && d.Spare() != raftdef.None {
		return perform(d, driver.OpJoin, leader, d.Spare())
	}
	rest := nodeset.Without(d.Voters(), nodeset.With(spared, leader)...)
	return !driver.OperationGap(d.Subject, caps, driver.OpRemove).Open() && len(d.Voters()) > 3 &&
		perform(d, driver.OpRemove, leader, slices.Max(rest))
}

// awaitHandling gives a node the time to act on a request that may not complete.
func awaitHandling(d *situation.Tester, r *driver.Request) { d.Until(d.Heartbeats(1), r.Confirmed) }

// configurationSince returns the first configuration entry beyond an index that a node has sent since a mark, or nil.
func configurationSince(d *situation.Tester, from trace.Mark, id raftdef.NodeID, index int64) *wire.Entry {
	for _, e := range d.Trace().Since(from, func(e *trace.Event) bool { return e.Leads(id) }) {
		if i := slices.IndexFunc(e.Entries, func(x wire.Entry) bool { return x.Configuration && x.Index > index }); i >= 0 {
			return &e.Entries[i]
		}
	}
	return nil
}

// installedSince reports whether a snapshot has reached a node since a mark.
func installedSince(d *situation.Tester, from trace.Mark, id raftdef.NodeID) bool {
	return d.Trace().First(from, func(e *trace.Event) bool { return e.DeliveredTo(id, wire.Snapshot) }) != nil
}

// showMembers has a node lead, checks its configuration, and counts a situation. history describes how the node has got
// that configuration. A snapshot that reaches the node first replaces that history.
func showMembers(d *situation.Tester, id raftdef.NodeID, history, what string) {
	from := d.Trace().Mark()
	defer mentionHistory(d, id, history)()
	if !d.Lead(id) {
		probe.CheckVoterCampaigns(d.Driver, from, id)
	} else if situation.CheckMembers(d, id) && !installedSince(d, from, id) {
		d.Saw(what, 1)
	}
}

// mentionHistory adds a node's history to the failures until end is called.
func mentionHistory(d *situation.Tester, id raftdef.NodeID, history string) (end func()) {
	set := func(clause string) {
		if !d.Over() {
			d.Preceded(clause)
		}
	}
	set(fmt.Sprintf("before that, %v %s", id, history))
	return func() { set("") }
}

// aboutVoters lists the statements that a wrong configuration breaks.
func aboutVoters() []string {
	return []string{
		failure.RuleKnowMembers, failure.RuleOnlyVotersCount, failure.RuleMajorityCopies, failure.RuleMajorityVotes,
		failure.RuleAnswerCommitted,
	}
}
