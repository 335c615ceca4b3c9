package capability

import (
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/model/script"
)

// The parts of the check [script.Promises] that a subject can waive one by one.
const (
	PromiseApplyOrder    = "promises/apply-order"
	PromiseRejection     = "promises/rejection"
	PromiseMembership    = "promises/membership"
	PromiseRemovedLeader = "promises/removed-leader"
	PromiseCheckQuorum   = "promises/check-quorum"
	PromisePreVote       = "promises/pre-vote"
	PromiseStickiness    = "promises/stickiness"
	PromiseTransfer      = "promises/transfer"
	PromiseTimers        = "promises/timers"
)

// Waivable returns the names that [Set].Waived may list.
func Waivable() []string {
	return slices.Concat(checker.Properties(), []string{
		script.Promises, PromiseApplyOrder, PromiseRejection, PromiseMembership, PromiseRemovedLeader,
		PromiseCheckQuorum, PromisePreVote, PromiseStickiness, PromiseTransfer, PromiseTimers,
	})
}

// Waives reports whether the subject does not guarantee a check, or a part of one. The waiver of a check covers its
// parts.
func (s Set) Waives(name string) bool {
	if len(s.Waived) == 0 {
		return false
	}
	check, _, _ := strings.Cut(name, "/")
	return slices.Contains(s.Waived, name) || slices.Contains(s.Waived, check)
}

// waiver returns the gap of a check that the subject does not guarantee.
func (s Set) waiver() Gap {
	if s.Has(ServerFile) {
		return Gap{"the server file waives it", "remove it from waive in the server file"}
	}
	return Gap{"the subject does not guarantee it", "remove it from the subject's Unjudged"}
}
