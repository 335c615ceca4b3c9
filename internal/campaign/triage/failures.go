package triage

import (
	"cmp"
	"slices"

	"raftsim/internal/model/library"
	"raftsim/scenarios"
)

// Failures returns one result for each cause with which a run has failed, the main failure first.
func Failures(r *scenarios.Result) []scenarios.Result {
	if !Failed(r) {
		return nil
	}
	var causes []Cause
	return slices.DeleteFunc(r.Split(), func(one scenarios.Result) bool {
		cause := SymptomOf(&one).ExactCause() // a known entry may name the reason
		repeated := slices.Contains(causes, cause)
		causes = append(causes, cause)
		return repeated
	})
}

// Severity orders verdicts by their effect on the exit code, from 0 for a pass to the highest for a violation.
func Severity(v scenarios.Verdict) int {
	return 1 + slices.Index([]scenarios.Verdict{scenarios.Inconclusive, scenarios.Error, scenarios.Violation}, v)
}

// Decisive returns the failure that decides a failed run's outcome: the most severe one that is not known, and no
// library bug if there is a choice, or else the main failure.
func (k *Known) Decisive(r *scenarios.Result) (decisive scenarios.Result, known bool) {
	listed := func(one scenarios.Result) bool { return k.Match(SymptomOf(&one)) != nil }
	unknown := slices.DeleteFunc(Failures(r), listed)
	if len(unknown) == 0 {
		return *r, Failed(r)
	}
	return slices.MaxFunc(unknown, func(a, b scenarios.Result) int {
		return cmp.Or(cmp.Compare(Severity(a.Verdict), Severity(b.Verdict)), ownFirst(&b, &a))
	}), false
}

// ownFirst orders the subject's own failures before the known bugs of its library.
func ownFirst(a, b *scenarios.Result) int {
	return cmp.Compare(min(len(a.Fields.LibraryBug), 1), min(len(b.Fields.LibraryBug), 1))
}

// Continue returns the value of [scenarios.Options].Continue with which no known failure ends a run. It ignores the
// entries' other conditions: a failure that does not meet them is still reported as new.
func (k *Known) Continue() []string {
	if k == nil {
		return nil
	}
	var names []string
	for _, e := range k.Entries {
		name := e.Check
		if e.Library != "" {
			name = library.All
		} else if e.Code != "" {
			name += "/" + e.Code
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
