package retest

import (
	"cmp"
	"regexp"
	"slices"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/failure"
	"raftsim/internal/model/signature"
	"raftsim/scenarios"
)

var lineNumber = regexp.MustCompile(`(\.\w+)(:\d+)+`)

// LastingCause returns the cause of a symptom without the line numbers, which any edit changes.
func LastingCause(s triage.Symptom) triage.Cause {
	c := s.Cause()
	c.Site, c.Message, c.Reason = signature.WithoutLines(c.Site), "", lineNumber.ReplaceAllString(c.Reason, "$1")
	if c.Storage.Unsynced() { // a missing sync shows as either class
		c.Storage = failure.UnsyncedData
	}
	return c
}

// matches reports whether a run's failure is the saved one.
func (f *Failure) matches(r *scenarios.Result) bool {
	if f.Causes == nil {
		return f.hasCodeOf(r)
	}
	return slices.Contains(f.Causes, LastingCause(triage.SymptomOf(r)))
}

func (f *Failure) hasCodeOf(r *scenarios.Result) bool {
	return r.Verdict == scenarios.Violation && cmp.Or(f.Check, r.Property) == r.Property &&
		cmp.Or(f.Code, r.Code) == r.Code
}
