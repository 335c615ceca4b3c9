package retest

import (
	"cmp"
	"fmt"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/explain"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// This file loads one saved failure, from any source and any release, for replay, shrink and retest.

// Record is a saved failure with its scenario. What its source does not hold is empty: a command has no fingerprint,
// and without a check any violation matches.
type Record struct {
	FailedRun
	// File is the scenario to run. A generator does not replace a saved text.
	File scenarios.File
	// Fallback, if it has a scenario, is searched after File. FallbackName describes it.
	Fallback     scenarios.File
	FallbackName string
}

// Name returns the value of --failure that selects the failure, or "" if any violation matches.
func (r *FailedRun) Name() string { return cmp.Or(r.Selector, r.ID()) }

func (r *Record) example() Example {
	return Example{
		File: r.File, Seeds: []uint64{r.Seed}, Faults: r.Symptom.Faults, Situations: r.Situations,
		unfinished: r.Unfinished,
	}
}

// RunOfFailure describes a failure of a fuzz campaign.
func RunOfFailure(f *fuzz.Failure) FailedRun {
	symptom := fuzz.SymptomOf(f)
	run := FailedRun{
		RunID: assess.RunID{Path: symptom.Path, Seed: f.Seed}, Selector: fuzz.ReplayOf(f).Failure, Symptom: symptom,
		Situations: f.Situations, Events: f.Events, Text: f.Scenario, Fingerprint: f.Fingerprint,
	}
	if f.Scenario == "" { // only the command has the generator's present name
		run.Path = fuzz.ReplayOf(f).Scenario
	}
	return run
}

// OfResults loads a failure of a results file.
func (l *Loader) OfResults(path string, f fuzz.Failure) (Record, error) {
	if f.Scenario == "" { // an early release saved only the seed
		fuzz.UpdateSeedOnly(&f)
		run := RunOfFailure(&f)
		file, err := scenarios.LoadFor(l.Subject, run.Path)
		return Record{FailedRun: run, File: file}, err
	}
	file, err := parseSaved(fmt.Sprintf("%s:%d", path, f.Place), []byte(f.Scenario))
	return Record{FailedRun: RunOfFailure(&f), File: file}, err
}

// OfTrace loads the failure of a trace. The record has no check if the run had no failure.
func (l *Loader) OfTrace(t *scenarios.Trace) (Record, error) {
	end, err := explain.ReadEnding(t.File.Path)
	r := Record{File: t.File}
	r.Path, r.Seed, r.Text, r.Fingerprint = t.Source, t.Seed, string(t.File.Source), end.Fingerprint
	r.Symptom = triage.Symptom{Verdict: end.Verdict, Check: end.Check, Code: end.Code, Line: end.Line}
	if end.Code == "" { // an earlier release wrote only the message
		r.Symptom.Code, _ = r.Symptom.Recognize()
	}
	if strings.HasPrefix(t.Failure, r.ID()) {
		r.Selector = t.Failure
	}
	return r, err
}

// OfLastResult loads a run of the last result. If the user has edited its scenario, the saved text is the fallback.
func (l *Loader) OfLastResult(run *FailedRun) (Record, error) {
	examples := l.examplesOf(run)
	r := Record{FailedRun: *run, File: examples[0].File}
	if r.File.Scenario == nil {
		return r, fmt.Errorf("%s, and its text was not saved; name a scenario", examples[0].edit)
	}
	if len(examples) > 1 {
		r.Fallback, r.FallbackName = examples[1].File, run.Path+" as it was saved"
	}
	return r, nil
}

// OfScenario returns the failure that a scenario expects, if any. A generator may have changed since the seed failed,
// so its other scenarios are the fallback.
func (l *Loader) OfScenario(file scenarios.File, seed uint64) Record {
	r := Record{File: file}
	r.Path, r.Seed = file.Path, seed
	for _, e := range file.Scenario.Expect {
		if v, ok := e.Want.(script.Violates); ok {
			r.Symptom.Check, r.Symptom.Code = v.Property, v.Code
		}
	}
	if pinned, ok := l.pin(file, seed); ok {
		r.File, r.Fallback, r.FallbackName = pinned, file, "the generator "+file.Path
	}
	return r
}

// pin returns a file that has one seed's scenario with every seed. It reports false for a file that needs no pin.
func (l *Loader) pin(file scenarios.File, seed uint64) (scenarios.File, bool) {
	if file.Draw == nil || !varies(file, l.Subject, seed) {
		return file, false
	}
	pinned, err := l.Scenario(testname.Of(file.Path).Pinned(seed).String())
	if err != nil { // a generator that Go code has made has no name
		return file, false
	}
	return pinned, true
}
