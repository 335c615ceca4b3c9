package checker

import "raftsim/checker/invariants"

// These types are defined and documented in package [invariants].
type (
	Checker     = invariants.Checker
	Moment      = invariants.Moment
	Observation = invariants.Observation
	Promise     = invariants.Promise
	PromiseKind = invariants.PromiseKind
	Violation   = invariants.Violation
)

// These constants are defined and documented in package [invariants].
const (
	Malformed    = invariants.Malformed
	VotePromise  = invariants.VotePromise
	EntryPromise = invariants.EntryPromise
)

// New calls [invariants.New].
func New(voters int, properties []string) (*Checker, error) {
	return invariants.New(voters, properties)
}

// Properties calls [invariants.Properties].
func Properties() []string { return invariants.Properties() }
