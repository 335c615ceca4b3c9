package recall

import (
	"bytes"
	"slices"
	"sync"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// This file converts the bugs of a command to their stored form.

// FindingsOf returns a finding for each bug of the subject in a report, with its rate among all runs.
func FindingsOf(report *fuzz.Report) (all []*retest.Finding) {
	for _, bug := range report.Bugs() {
		first := bug.Groups[0]
		if !retest.Retestable(first.Verdict, first.Property) {
			continue
		}
		f := &retest.Finding{Rate: retest.Rate{Failed: min(first.Count, report.Runs), Runs: report.Runs}}
		for _, g := range bug.Groups { // every symptom comes before any repetition
			f.AddRuns(retest.RunOfFailure(&g.Failures[0]))
		}
		for _, g := range bug.Groups {
			for i := range g.Failures {
				f.AddRuns(retest.RunOfFailure(&g.Failures[i]))
			}
		}
		all = append(all, f)
	}
	return all
}

// FindingsOfRuns returns a finding for each bug of the subject in an assessment, with its rate in its own scenario. One
// bug fails many built-in tests, so a few of them stand for all. Each of the user's files can be fixed by itself, and
// gets findings of its own.
func FindingsOfRuns(a *assess.Assessment, under *subject.Subject) (all []*retest.Finding) {
	for _, bug := range a.Bugs() {
		if !retest.Retestable(string(bug.Run.Verdict), bug.Run.Property) {
			continue
		}
		shared := slices.DeleteFunc(slices.Clone(bug.Sources), func(f *assess.Finding) bool {
			return f != bug.Sources[0] && usersFile(f.File)
		})
		all = append(all, storedForm(a, under, bug.Run, shared...))
		for _, source := range bug.Sources {
			if !slices.Contains(shared, source) {
				all = append(all, storedForm(a, under, source.Shortest, source))
			}
		}
	}
	return all
}

// storedForm saves some findings as one. first is a run of the first of them.
func storedForm(
	a *assess.Assessment, under *subject.Subject, first *scenarios.Result, sources ...*assess.Finding,
) *retest.Finding {
	f := &retest.Finding{Rate: retest.Rate{Failed: sources[0].Runs, Runs: a.RunsOf(sources[0])}}
	add := func(run *scenarios.Result) { f.AddRuns(retest.RunOf(run, a.FileOf(run), under)) }
	add(first)
	for _, source := range sources { // every symptom comes before any repetition
		if !f.HasCause(triage.SymptomOf(source.Shortest)) {
			add(source.Shortest)
		}
	}
	for _, source := range sources {
		for _, run := range source.Samples {
			if !f.Full() {
				add(run)
			}
		}
	}
	return f
}

var shipped = sync.OnceValues(scenarios.Shipped)

func usersFile(file scenarios.File) bool {
	if file.Draw != nil {
		return false
	}
	all, err := shipped()
	return err != nil || !slices.ContainsFunc(all, func(builtIn scenarios.File) bool {
		return builtIn.Path == file.Path && bytes.Equal(builtIn.Source, file.Source)
	})
}

// Unretestable describes the new failures of an assessment that are no violations by the subject.
func Unretestable(a *assess.Assessment) (lines []string) {
	for _, f := range a.Causes() {
		if f.Known == nil && !retest.Retestable(string(f.Cause.Verdict), f.Cause.Check) {
			lines = append(lines, f.File.Path+": "+f.Shortest.Line())
		}
	}
	return lines
}
