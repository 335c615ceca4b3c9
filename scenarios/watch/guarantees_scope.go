package watch

import (
	"cmp"
	"slices"

	"raftsim/scenarios/script"
	"raftsim/scenarios/subject"
)

// part is one of the [guarantees].
type part int

const (
	partApplyOrder part = iota // enforced by the contract of subject.Core
	partRejection
	partMembership
	partRemovedLeader
	partCheckQuorum
	partPreVote
	partStickiness
	partTransfer
	partCount
)

var partNames = [partCount]string{
	partApplyOrder:    "promises/apply-order",
	partRejection:     "promises/rejection",
	partMembership:    "promises/membership",
	partRemovedLeader: "promises/removed-leader",
	partCheckQuorum:   "promises/check-quorum",
	partPreVote:       "promises/pre-vote",
	partStickiness:    "promises/stickiness",
	partTransfer:      "promises/transfer",
}

const (
	notGuaranteed = "the subject does not guarantee it"
	builtInOnly   = "promises/built-in: size limits, session expiry, snapshot handling, learner catch-up, " +
		"refusals of membership changes and rollback detection are specific to the built-in Raft"
)

// SkippedPromises returns the parts of the promises check that did not apply to [Config].Subject in this run, each as
// "name: reason". It omits the parts for features that the run does not use.
func (w *Watch) SkippedPromises() []string {
	g := &w.guarantees
	if !g.on {
		return nil
	}
	if reason := g.allExcluded(); reason != "" {
		return []string{script.Promises + ": " + reason}
	}
	var skipped []string
	for p := range partCount {
		if reason := cmp.Or(g.excluded(p), g.unobservable(p)); reason != "" && g.relevant(p) {
			skipped = append(skipped, partNames[p]+": "+reason)
		}
	}
	return append(skipped, builtInOnly)
}

// applies reports whether a part is enabled and the nodes have shown enough for it.
func (g *guarantees) applies(p part) bool { return g.checks[p] && g.unobservable(p) == "" }

// relevant reports whether the run uses the feature that a part checks.
func (g *guarantees) relevant(p part) bool {
	s, under := g.w.Scenario, g.w.Subject
	switch p {
	case partMembership:
		return under.Has(subject.Membership)
	case partRemovedLeader:
		return under.Has(subject.Membership) && (uses[script.Remove](s) || uses[script.Join](s))
	case partCheckQuorum:
		return s.Cluster.CheckQuorum && under.Has(subject.CheckQuorum)
	case partPreVote:
		return s.Cluster.PreVote && under.Has(subject.PreVote)
	case partStickiness:
		return g.relevant(partPreVote) && g.relevant(partCheckQuorum)
	case partTransfer:
		return under.Has(subject.Transfer) && uses[script.Transfer](s)
	}
	return true
}

// allExcluded returns the reason why no part applies to the subject, or "".
func (g *guarantees) allExcluded() string {
	switch under := g.w.Subject; {
	case under.Server:
		return "nodes do not report their logs"
	case slices.Contains(under.Unjudged, script.Promises):
		return notGuaranteed
	}
	return ""
}

// excluded returns the reason why the subject or the scenario rules a part out, or "".
func (g *guarantees) excluded(p part) string {
	s, under := g.w.Scenario, g.w.Subject
	timed := p == partRemovedLeader || p == partCheckQuorum || p == partStickiness
	switch {
	case slices.Contains(under.Unjudged, partNames[p]):
		return notGuaranteed
	case (p == partApplyOrder || p == partRejection) && !under.Ticks():
		return "raftsim does not run the subject's state machine"
	case timed && (!steady(s) || slices.ContainsFunc(s.Timeline, slowsDisk)):
		return "the scenario pauses nodes or changes the pace of their clocks, timers or disks"
	case p == partCheckQuorum && uses[script.Transfer](s):
		return "a leadership transfer may restart the leader's timer"
	case (p == partPreVote || p == partStickiness) && uses[script.FireTimeout](s):
		return "a forced election may bypass PreVote"
	case p == partTransfer && slices.ContainsFunc(s.Timeline, losesSyncedData):
		return "a disk may lose acknowledged entries"
	}
	return g.allExcluded()
}

// unobservable returns the information that a part needs and the nodes have not shown so far, or "".
func (g *guarantees) unobservable(p part) string {
	h := &g.w.hidden
	preVote := p == partPreVote || p == partStickiness
	switch {
	case h.shown == subject.ShowsNothing:
		return "nodes do not report their state"
	case h.shown == subject.ShowsRoles && (p != partCheckQuorum || g.relevant(partRemovedLeader)):
		return "nodes do not report their logs"
	case preVote && h.meaningless, p == partTransfer && h.meaningless && !h.meaningful:
		return "messages do not identify their RPC"
	case preVote && !g.preVoted:
		return "no node sent a PreVote request"
	}
	return ""
}

// uses reports whether the timeline has an action of type A.
func uses[A script.Action](s *script.Scenario) bool {
	for i := range s.Timeline {
		if _, ok := s.Timeline[i].Action.(A); ok {
			return true
		}
	}
	return false
}

func slowsDisk(e script.Entry) bool {
	disk, ok := e.Action.(script.SetDisk)
	return ok && disk.Sync != nil
}

func losesSyncedData(e script.Entry) bool {
	disk, _ := e.Action.(script.SetDisk)
	_, corrupts := e.Action.(script.RotDisk)
	return disk.Lies || corrupts
}
