package observe

import (
	"raftsim/internal/engine/timers"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
)

// PromisePart returns the waivable part of the promises that reports a code, or "" if there is none. byWire reports
// whether decoded messages can show such a failure without node state.
func PromisePart(code string) (name string, byWire bool) {
	k := failure.Lookup(script.Promises, code)
	switch k {
	case nil:
		return "", false
	case rejectedWriteApplied:
		return capability.PromiseRejection, false
	case unrequestedVoter, unrequestedLearner, unrequestedRemoval, unrequestedDemotion:
		return capability.PromiseMembership, false
	case removedLeaderStays:
		return capability.PromiseRemovedLeader, false
	case campaignWithoutPreVotes:
		return capability.PromisePreVote, false
	case preVoteDespiteLeader, timers.LeaderSupportsCandidate:
		return capability.PromiseStickiness, false
	case transferToLaggard:
		return capability.PromiseTransfer, false
	case timers.LeaderWithoutQuorum, timers.StepDownLate:
		return capability.PromiseCheckQuorum, true
	case timers.VoteDespiteLeader:
		return capability.PromiseStickiness, true
	}
	if k.About&failure.Timers != 0 {
		return capability.PromiseTimers, true
	}
	return "", true // a rule's test reports it, or the built-in Raft, which always shows its state
}
