package triage

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// Replacement says that a new failure ends a run before a known one can show. That happens when a release adds a check
// that notices a known bug earlier. It does not prove that the two have one cause, so the new failure stays new.
type Replacement struct {
	// Note names the entry, for the report of the new failure.
	Note string
	// Entries are those that the file lacks for the whole run, each with the conditions and note of the old entry.
	Entries []string
}

// Replaced repeats a run that ended with a new failure after a number of events, and lets it continue. If a known
// failure follows, it returns that. Otherwise it returns nil.
func (k *Known) Replaced(
	ctx context.Context, f scenarios.File, seed uint64, o scenarios.Options, failed Symptom, events uint64,
) *Replacement {
	if k == nil || !slices.ContainsFunc(k.Entries, replaceable) || failed.Verdict != scenarios.Violation ||
		failed.Check == verdict.Determinism || failed.Check == verdict.ExpectedViolation {
		return nil
	}
	o.Continue, o.Canceled = script.Properties(), ctx.Err
	continued := f.Run(seed, o)
	all := symptoms(&continued)
	recurs := slices.ContainsFunc(all, func(s Symptom) bool { return s.Cause() == failed.Cause() })
	if !recurs {
		return nil // another build or subject has found it
	}
	old, advice := k.firstAfter(&continued, events), "keep that entry too"
	if old == nil {
		// A failure ends the checks whose premises it disproves, so the known one may show only without it.
		o.Without = failed.Check
		old, advice = k.firstAfter(new(f.Run(seed, o)), events), "this run no longer reaches that entry"
	}
	if old == nil {
		return nil
	}
	r := &Replacement{Note: fmt.Sprintf("replaces %s:%d (%s: %s), which this run would fail later; %s",
		k.Path, old.Line, old.Check, old.Title(), advice)}
	for _, s := range all {
		if entry := updated(old, s); entry != "" && k.Match(s) == nil {
			r.Entries = append(r.Entries, entry)
		}
	}
	if len(r.Entries) > 1 {
		r.Note += fmt.Sprintf("; the run needs %d new entries, because it fails other checks on the way", len(r.Entries))
	}
	return r
}

// replaceable reports whether a new failure may be an earlier sign of an entry's. A library's bugs are recognized by
// their evidence instead, and some of them occur in most long runs.
func replaceable(e *Entry) bool { return e.Library == "" }

func symptoms(r *scenarios.Result) (all []Symptom) {
	for _, one := range Failures(r) {
		all = append(all, SymptomOf(&one))
	}
	return all
}

// firstAfter returns the entry of a known failure that a run reached only by continuing beyond a number of events.
func (k *Known) firstAfter(r *scenarios.Result, events uint64) *Entry {
	if r.Events <= events {
		return nil
	}
	for _, one := range Failures(r) {
		// A failure that is found at the end of the run has no event.
		if e := k.Match(SymptomOf(&one)); e != nil && replaceable(e) && (one.Event == 0 || one.Event > events) {
			return e
		}
	}
	return nil
}

// updated formats the entry for a failure, limited as an old entry is, as far as the failure meets those limits.
func updated(old *Entry, s Symptom) string {
	cause := s.Cause()
	if old.Scenario != "" {
		cause.Scenario = s.Scenario
	}
	text := cause.Entry()
	if text == "" {
		return ""
	}
	var faults []string
	for _, fault := range old.Faults {
		if slices.Contains(s.Faults, fault) { // an earlier failure may precede some of the faults
			faults = append(faults, strconv.Quote(fault))
		}
	}
	if len(faults) > 0 {
		text += "  faults: [" + strings.Join(faults, ", ") + "]\n"
	}
	if old.Reads != "" {
		text += "  reads: " + old.Reads + "\n"
	}
	if old.Note != "" {
		text += fmt.Sprintf("  note: %q\n", old.Note)
	}
	return withEnds(text, s)
}
