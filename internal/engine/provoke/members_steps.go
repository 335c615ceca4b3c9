package provoke

import (
	"fmt"
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// This file has the steps that the rules of membership share.

// membersGap returns the reason why a subject lacks the operations that a rule needs, or the zero Gap.
func membersGap(under *subject.Subject, caps capability.Set, r *rule.Rule, without []string) capability.Gap {
	gap, fault := operationGap(under, caps, opRemove), subject.FaultMembership
	switch {
	case r.Needs&rule.Transfers != 0:
		gap, fault = operationGap(under, caps, opTransfer), subject.FaultTransfer
	case r.Needs&rule.Members == 0:
		return capability.Gap{}
	case gap.Open():
		gap = operationGap(under, caps, opJoin)
	}
	if !gap.Open() && !allowed(under, without, fault) {
		return excluded(fault)
	}
	return gap
}

// HasOperations reports whether a subject has the membership changes or transfers that a rule needs.
func HasOperations(under *subject.Subject, r *rule.Rule) bool {
	return !membersGap(under, under.Capabilities(), r, nil).Open()
}

// supports reports whether the subject has an operation, and otherwise records that for the situations that need it.
func supports(d *tester, op operation, whats ...string) bool {
	caps, fault := d.Watch().Capabilities(), subject.FaultMembership
	if op == opTransfer {
		fault = subject.FaultTransfer
	}
	switch gap := operationGap(d.Subject, caps, op); {
	case op == opLearn && !d.Subject.Has(subject.Learners) && !operationGap(d.Subject, caps, opJoin).Open():
		d.moot("nodes are declared to join as voters", whats...)
	case gap.Open():
		d.cannotUntil(gap.Reason, gap.Remedy, whats...)
	case !d.allows(fault):
		d.cannot(excluded(fault).Reason, whats...)
	default:
		return true
	}
	return false
}

// settleMembers is [driver.settle] after changes whose outcomes may be unknown. It restarts the voters.
func settleMembers(d *tester) raft.NodeID {
	d.restart(d.voters()...)
	d.wait(0)
	if !d.resolveMembers() {
		d.SetUnsettled(true)
		return raft.None
	}
	return d.settle()
}

// perform asks a leader for an operation, and reports whether it has completed. A leader may refuse for a moment, so
// the request is repeated.
func perform(d *tester, op operation, leader, target raft.NodeID) bool {
	for i := 0; i < attempts && target != raft.None && d.leader() == leader; i++ {
		if d.until(d.timeouts(patience/2)+d.bootTime(), d.ask(op, leader, target).confirmed) {
			return true
		}
	}
	return false
}

// resize adds or removes voters until there are a number of them, and returns the settled leader, or raft.None.
func resize(d *tester, voters int, whats ...string) raft.NodeID {
	leader := settleMembers(d)
	for leader != raft.None && len(d.voters()) != voters {
		op, target := opJoin, d.spare()
		if len(d.voters()) > voters {
			op, target = opRemove, slices.Max(without(d.voters(), leader))
		}
		if !supports(d, op, whats...) || !perform(d, op, leader, target) {
			return raft.None
		}
		leader = settleMembers(d)
	}
	return leader
}

// learnerOf returns a learner that has caught up with a leader, or raft.None. It adds one if there is none.
func learnerOf(d *tester, leader raft.NodeID) raft.NodeID {
	id := d.spare()
	learners := d.Watch().Members.Configuration.Learners
	if i := slices.IndexFunc(learners, func(m raft.Member) bool { return d.Play.AskedAbout(m.ID) }); i >= 0 {
		id = learners[i].ID
	} else if leader == raft.None || !perform(d, opLearn, leader, id) {
		return raft.None
	}
	if leader == raft.None || !d.followed(leader, with(d.voters(), id)) {
		return raft.None
	}
	return id
}

// limitedToThree reports whether the cluster cannot have more than three voters, and if so records that for the
// situations that need more.
func limitedToThree(d *tester, whats ...string) bool {
	gap := operationGap(d.Subject, d.Watch().Capabilities(), opJoin)
	if len(d.voters()) > 3 || !gap.Open() {
		return false
	}
	d.cannotUntil("it needs more than three voters, and "+gap.Reason, gap.Remedy, whats...)
	return true
}

// changeVoters adds a voter if it can, and otherwise removes one that is not spared. It reports whether it did.
func changeVoters(d *tester, leader raft.NodeID, spared ...raft.NodeID) bool {
	caps := d.Watch().Capabilities()
	if !operationGap(d.Subject, caps, opJoin).Open() && d.spare() != raft.None {
		return perform(d, opJoin, leader, d.spare())
	}
	rest := without(d.voters(), with(spared, leader)...)
	return !operationGap(d.Subject, caps, opRemove).Open() && len(d.voters()) > 3 &&
		perform(d, opRemove, leader, slices.Max(rest))
}

// awaitHandling gives a node the time to act on a request that may not complete.
func awaitHandling(d *tester, r *request) { d.until(d.heartbeats(1), r.confirmed) }

// configurationSince returns the first configuration entry beyond an index that a node has sent since a mark, or nil.
func configurationSince(d *tester, from mark, id raft.NodeID, index int64) *wire.Entry {
	for _, e := range d.Trace().since(from, func(e *event) bool { return e.leads(id) }) {
		if i := slices.IndexFunc(e.Entries, func(x wire.Entry) bool { return x.Configuration && x.Index > index }); i >= 0 {
			return &e.Entries[i]
		}
	}
	return nil
}

// installedSince reports whether a snapshot has reached a node since a mark.
func installedSince(d *tester, from mark, id raft.NodeID) bool {
	return d.Trace().first(from, func(e *event) bool { return e.deliveredTo(id, wire.Snapshot) }) != nil
}

// showMembers has a node lead, checks its configuration, and counts a situation. history describes how the node has got
// that configuration. A snapshot that reaches the node first replaces that history.
func showMembers(d *tester, id raft.NodeID, history, what string) {
	from := d.Trace().mark()
	defer mentionHistory(d, id, history)()
	if !d.makeLeader(id) {
		checkVoterCampaigns(d.driver, from, id)
	} else if checkMembers(d, id) && !installedSince(d, from, id) {
		d.saw(what, 1)
	}
}

// mentionHistory adds a node's history to the failures until end is called.
func mentionHistory(d *tester, id raft.NodeID, history string) (end func()) {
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
