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
	c := s.ExactCause() // without its lines, a site no longer tells a function's panics apart
	c.Site = signature.WithoutWrapper(signature.ReleasedSite(c.Site))
	c.Site, c.Message, c.Reason = signature.WithoutLines(c.Site), "", lineNumber.ReplaceAllString(c.Reason, "$1")
	if c.Storage.Unsynced() { // a missing sync shows as either class
		c.Storage = failure.UnsyncedData
	}
	return c
}

// matches reports whether a run's failure is the saved one.
func (f *Finding) matches(r *scenarios.Result) bool {
	if f.Runs == nil {
		return f.hasCodeOf(r)
	}
	s := triage.SymptomOf(r)
	return f.HasCause(s) || slices.ContainsFunc(triage.FormerSymptoms(s), f.hasFormerCause)
}

// hasFormerCause is HasCause without the storage class, which is determined only for the current code.
func (f *Finding) hasFormerCause(s triage.Symptom) bool {
	return slices.ContainsFunc(f.Runs, func(run FailedRun) bool {
		s.Fields.Storage = run.Symptom.Fields.Storage
		return LastingCause(run.Symptom) == LastingCause(s)
	})
}

// HasCause reports whether one of the finding's runs has the lasting cause of a symptom.
func (f *Finding) HasCause(s triage.Symptom) bool {
	cause := LastingCause(s)
	return slices.ContainsFunc(f.Runs, func(run FailedRun) bool { return LastingCause(run.Symptom) == cause })
}

func (f *Finding) hasCodeOf(r *scenarios.Result) bool {
	same := cmp.Or(f.Check, r.Property) == r.Property && cmp.Or(f.Code, r.Code) == r.Code
	return r.Verdict == scenarios.Violation && (same || failure.WasNamed(&r.Fields, f.ID()))
}
