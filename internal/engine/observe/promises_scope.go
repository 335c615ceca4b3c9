package observe

import (
	"cmp"
	"slices"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// part is one of the [promises] that any Raft can keep.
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
	partTimers
	partCount
)

var partNames = [partCount]string{
	partApplyOrder:    capability.PromiseApplyOrder,
	partRejection:     capability.PromiseRejection,
	partMembership:    capability.PromiseMembership,
	partRemovedLeader: capability.PromiseRemovedLeader,
	partCheckQuorum:   capability.PromiseCheckQuorum,
	partPreVote:       capability.PromisePreVote,
	partStickiness:    capability.PromiseStickiness,
	partTransfer:      capability.PromiseTransfer,
	partTimers:        capability.PromiseTimers,
}

const builtInOnly = "promises/built-in: size limits, session expiry, snapshot handling, learner catch-up, " +
	"refusals of membership changes and rollback detection are specific to the built-in Raft"

// SkippedPromises returns the parts of the promises check that did not apply to [Config].Subject in this run, each as
// "name: reason". It omits the parts for features that the run does not use.
func (w *Watch) SkippedPromises() []string {
	p := &w.promises
	if !p.on || p.exact {
		return nil
	}
	if reason := p.allExcluded(); reason != "" {
		return []string{script.Promises + ": " + reason}
	}
	var skipped []string
	for pt := range partCount {
		if reason := cmp.Or(p.excluded(pt), p.unobservable(pt)); reason != "" && p.relevant(pt) {
			skipped = append(skipped, partNames[pt]+": "+reason)
		}
	}
	return append(skipped, builtInOnly)
}

// applies reports whether a part is enabled and the nodes have shown enough for it.
func (p *promises) applies(pt part) bool { return p.checks[pt] && p.unobservable(pt) == "" }

// relevant reports whether the run uses the feature that a part checks.
func (p *promises) relevant(pt part) bool {
	s, under := p.w.Scenario, p.w.Subject
	switch pt {
	case partMembership:
		return under.Has(subject.Membership)
	case partRemovedLeader:
		return under.Has(subject.Membership) && (uses[script.Remove](s) || uses[script.Join](s))
	case partCheckQuorum:
		return s.Anywhere(script.HasCheckQuorum) && under.Has(subject.CheckQuorum)
	case partPreVote:
		return s.Anywhere(script.HasPreVote) && under.Has(subject.PreVote)
	case partStickiness:
		return p.relevant(partPreVote) && (p.exact || p.relevant(partCheckQuorum))
	case partTransfer:
		return under.Has(subject.Transfer) && uses[script.Transfer](s)
	}
	return true
}

// allExcluded returns the reason why no part applies to the subject, or "".
func (p *promises) allExcluded() string {
	return p.w.Subject.Capabilities().Check(script.Promises).Reason
}

// excluded returns the reason why the subject or the scenario rules a part out, or "".
func (p *promises) excluded(pt part) string {
	s, under := p.w.Scenario, p.w.Subject.Capabilities()
	switch {
	case p.exact:
		return ""
	case under.Waives(partNames[pt]):
		return under.Check(partNames[pt]).Reason
	case (pt == partApplyOrder || pt == partRejection) && !under.Has(capability.StateMachine):
		return under.Need(capability.StateMachine).Reason
	case pt == partTransfer && slices.ContainsFunc(s.Timeline, losesSyncedData):
		return "a disk may lose acknowledged entries"
	}
	return p.allExcluded()
}

// unobservable returns the information that a part needs and the nodes have not shown so far, or "".
func (p *promises) unobservable(pt part) string {
	h := &p.w.hidden
	preVote := pt == partPreVote || pt == partStickiness
	switch {
	case p.exact, pt == partTimers:
	case h.shown == subject.ShowsNothing:
		return "nodes do not report their state"
	case h.shown == subject.ShowsRoles && (pt != partCheckQuorum || p.relevant(partRemovedLeader)):
		return "nodes do not report their logs"
	case preVote && h.meaningless, pt == partTransfer && h.meaningless && !h.meaningful:
		return "messages do not identify their RPC"
	case preVote && !p.preVoted:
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

func losesSyncedData(e script.Entry) bool {
	disk, _ := e.Action.(script.SetDisk)
	_, corrupts := e.Action.(script.RotDisk)
	return disk.Lies || corrupts
}
