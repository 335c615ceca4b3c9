package retest

import (
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// This file finds a recorded failure again after an edit has given its seed another run.

// Attempt is a run in search of a record's failure.
type Attempt struct {
	File   scenarios.File
	Result scenarios.Result
	// Failure is the [scenarios.Options].Failure that repeats the run.
	Failure string
	// Shows reports whether Result describes the recorded failure.
	Shows bool
}

// Searchable reports whether the record is that of a violation or a warning. An error or an inconclusive run is only
// repeated.
func (r *Record) Searchable() bool {
	check, _, _ := strings.Cut(r.Name(), "/")
	return r.Symptom.Verdict != scenarios.Error && r.Symptom.Verdict != scenarios.Inconclusive &&
		(check == "" || slices.Contains(script.Properties(), check))
}

// Try runs one seed. Selecting a failure can move the end of a run, so it does that only if the run needs it. A printed
// command thus repeats the very run that has failed.
func (r *Record) Try(file scenarios.File, seed uint64, o scenarios.Options) Attempt {
	result := file.Run(seed, o)
	if o.Failure != r.Name() && r.needsSelection(&result) {
		o.Failure = r.Name()
		result = file.Run(seed, o)
	}
	return Attempt{File: file, Result: result, Failure: o.Failure, Shows: r.shownBy(&result)}
}

func (r *Record) shownBy(result *scenarios.Result) bool {
	name := r.Name()
	if name == "" {
		return result.Verdict == scenarios.Violation
	}
	return name == result.Property+"/"+result.Code || name == result.ID && result.Code != "" ||
		result.Verdict != scenarios.Inconclusive && verdict.IsNamed(result, name)
}

// needsSelection reports whether the failure may be among a run's warnings, or behind another failure.
func (r *Record) needsSelection(result *scenarios.Result) bool {
	switch {
	case r.Selector == "" && r.File.Scenario.Violates() != "": // the file says which failures may come first
		return false
	case result.Fatal:
		return false
	case r.shownBy(result):
		byFormerCode := result.ID != r.Selector && result.Property != r.Selector
		return r.Selector != "" && (result.Selector != "" || byFormerCode)
	}
	sameCheck := func(w verdict.Failure) bool { return strings.HasPrefix(r.Name(), w.Property+"/") }
	return result.ID != "" || slices.ContainsFunc(result.Deviations, sameCheck)
}

// HasAnotherCause reports whether a run with the recorded code fails for another reason, such as another panic.
func (r *Record) HasAnotherCause(result *scenarios.Result) bool {
	if r.Symptom.Scenario == "" || r.Symptom.Code != result.Code { // no whole symptom was saved under this code
		return false
	}
	then, now := LastingCause(r.Symptom), LastingCause(triage.SymptomOf(result))
	return then.Site != now.Site || then.Reason != now.Reason || then.Library != now.Library
}

// Search is the result of trying the seeds of one scenario.
type Search struct {
	// Found is the run that ended the search, or nil. It shows the failure, unless no run could follow it.
	Found *Attempt
	// Other is the first run with another violation, or nil.
	Other *scenarios.Result
	Runs  uint64
}

// SearchSeeds tries seeds in order. A run that cannot be executed ends the search, so that its error is shown.
func (r *Record) SearchSeeds(file scenarios.File, seeds script.Seeds, o scenarios.Options) Search {
	return r.search(file, seeds, o, func(result *scenarios.Result) bool { return result.Verdict == scenarios.Error })
}

// The bounds of [Record.SearchBriefly]. They count work instead of time, so a search always finds the same seed. Most
// lost failures return within ten seeds, and the rarest mutants fail one seed in several hundred.
const (
	searchSeeds, costlySearchSeeds = 2000, 200
	// After a tenth of the seeds, the search ends at one of these totals.
	searchEvents = 10_000_000
	searchCalls  = assess.DefaultRunCalls / 4
)

// SearchBriefly tries the seeds from 1, within a bound that suits the subject.
func (r *Record) SearchBriefly(file scenarios.File, o scenarios.Options) Search {
	limit := uint64(searchSeeds)
	if o.Subject.Capabilities().Has(capability.Costly) {
		limit = costlySearchSeeds
	}
	var events uint64
	var calls int64
	found := r.search(file, script.Seeds{{First: 1, Last: limit}}, o, func(result *scenarios.Result) bool {
		events, calls = events+result.Events, calls+result.Work
		// A hang takes seconds, and reports no work.
		return result.Fatal || result.Seed >= limit/10 && (events >= searchEvents || calls >= searchCalls)
	})
	if a := found.Found; a != nil && !a.Shows && !verdict.HangsHere(&o, &a.Result) {
		found.Found = nil
	}
	return found
}

func (r *Record) search(
	file scenarios.File, seeds script.Seeds, o scenarios.Options, isLast func(*scenarios.Result) bool,
) (s Search) {
	for seed := range seeds.All() {
		if o.Canceled != nil && o.Canceled() != nil {
			break
		}
		a := r.Try(file, seed, o)
		s.Runs++
		if !a.Shows && s.Other == nil && a.Result.Verdict == scenarios.Violation && !a.Result.NotReproduced() {
			s.Other = &a.Result
		}
		if a.Shows || isLast(&a.Result) || verdict.HangsHere(&o, &a.Result) {
			s.Found = &a
			break
		}
	}
	return s
}
