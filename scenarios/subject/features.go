package subject

import (
	"slices"

	"raftsim/internal/model/capability"
)

// Optional features of a Raft implementation, as named in [Subject].Lacks and in a scenario's `needs`.
const (
	// PreVote is the cluster option pre_vote.
	PreVote = "pre_vote"
	// CheckQuorum is the cluster option check_quorum.
	CheckQuorum = "check_quorum"
	// LeaseReads is the cluster option `reads: lease`.
	LeaseReads = "lease_reads"
	// Membership covers the actions join and remove, and also wipe, because a wiped node has to join again.
	Membership = "membership"
	// Learners are non-voting members. A [Stepped] core that lacks them gets new nodes as voters right away.
	Learners = "learners"
	// Transfer is the action transfer.
	Transfer = "transfer"
	// Snapshots is the action snapshot.
	Snapshots = "snapshots"
	// Campaign is the action timeout, which starts an election on demand.
	Campaign = "campaign"
	// SetTimeouts is the action timeouts, which changes the timeouts of a running node.
	SetTimeouts = "set_timeouts"
	// NamedRPCs means that messages identify their Raft RPC, so that a fault can select them with `messages`.
	NamedRPCs = "named_rpcs"
	// SlowApply is the action apply. It requires a state machine that raftsim runs, as it does for a [Stepped] core.
	SlowApply = "slow_apply"
	// GroupCommit means that entries which arrive during a disk write share the next write.
	GroupCommit = "group_commit"
	// FlowControl means that a leader does not resend entries that are still in flight.
	FlowControl = "flow_control"
	// Demotion means that a voter can become a learner. A [Stepped] core that lacks it is never asked to do that.
	Demotion = "demotion"
	// MixedOptions is the action configure, after which nodes differ in options such as pre_vote.
	MixedOptions = "mixed_options"
)

// Features returns the names of all optional features.
func Features() []string {
	return []string{
		PreVote, CheckQuorum, LeaseReads, Membership, Learners, Transfer, Snapshots, Campaign, SetTimeouts, NamedRPCs,
		SlowApply, GroupCommit, FlowControl, Demotion, MixedOptions,
	}
}

// methodsOf names the methods with which a [Stepped] core provides a feature.
var methodsOf = map[string]string{
	Membership: "the methods ChangeMembers and Match", Learners: "the methods ChangeMembers and Match",
	Transfer: "the method TransferLeader", Snapshots: "the method Compact", NamedRPCs: "the method Explain",
	LeaseReads: "the method ReadIndex",
}

// WhyLacks returns a clause such as "lacks the feature transfer". For a [Stepped] core, it names the missing methods.
func (s *Subject) WhyLacks(feature string) string {
	clause, detected := "lacks the feature "+feature, feature
	if feature == Learners {
		detected = Membership
	}
	if methods := methodsOf[feature]; methods != "" && s.Ticks() && s.unimplemented().includes(detected) {
		clause += ", which needs " + methods + s.unimplemented()[detected]
	}
	return clause
}

// Has reports whether the subject has one of the [Features].
func (s *Subject) Has(feature string) bool {
	switch {
	case s == nil:
		return true
	case slices.Contains(s.Lacks, feature), feature == SetTimeouts && s.Timing.Fixed():
		return false
	case feature == Learners:
		return s.Has(Membership)
	case feature == Demotion:
		return s.Has(Learners)
	case feature == SlowApply:
		caps := s.Capabilities() // a harness can delay the entries that it monitors
		return caps.Has(capability.StateMachine) || caps.Has(capability.Harnessed) && len(caps.Monitored) > 0
	}
	return s.unimplemented == nil || !s.unimplemented().includes(feature)
}
