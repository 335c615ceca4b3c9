package recall

import (
	"bytes"
	"slices"
	"sync"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/generate/testname"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// This file turns the failures of a command into findings.

// FindingsOf returns a finding for each bug of the subject in a report, with its rate among all runs.
func FindingsOf(report *fuzz.Report) (all []*retest.Finding) {
	for _, bug := range report.Bugs() {
		first := bug.Groups[0]
		if !retest.Retestable(first.Verdict, first.Property) {
			continue
		}
		f := &retest.Finding{Rate: retest.Rate{Failed: min(first.Count, report.Runs), Runs: report.Runs}}
		for _, g := range bug.Groups { // every symptom comes before any repetition
			f.AddRuns(savedRun(&g.Failures[0]))
		}
		for _, g := range bug.Groups {
			for i := range g.Failures {
				f.AddRuns(savedRun(&g.Failures[i]))
			}
		}
		all = append(all, f)
	}
	return all
}

func savedRun(f *fuzz.Failure) retest.FailedRun {
	c := cmdline.Parse(f.Replay)
	return retest.FailedRun{
		RunID: assess.RunID{Path: c.Scenario, Seed: f.Seed}, Selector: c.Failure, Symptom: fuzz.SymptomOf(f),
		Situations: f.Situations, Events: f.Events, Text: f.Scenario,
	}
}

// Complete gives the findings of a report the texts and rates of its assessment. One bug fails many built-in tests, so
// a few of them stand for all. Each of the user's files can be fixed by itself, and gets findings of its own.
func Complete(found []*retest.Finding, a *assess.Assessment, under *subject.Subject) []*retest.Finding {
	for _, source := range a.Findings() {
		if source.Known != nil || !retest.Retestable(string(source.Cause.Verdict), source.Cause.Check) {
			continue
		}
		own, leads := usersFile(source.File), false
		rate := retest.Rate{Failed: source.Runs, Runs: a.RunsOf(source)}
		for _, f := range found {
			for i := range f.Runs {
				if run := &f.Runs[i]; cameFrom(run, source) {
					run.Text = retest.TextOf(source.File, under, run.Seed)
				}
			}
			if cameFrom(&f.Runs[0], source) {
				f.Rate, leads = rate, true
			} else if own {
				f.Runs = slices.DeleteFunc(f.Runs, func(run retest.FailedRun) bool { return cameFrom(&run, source) })
			}
		}
		if own && !leads {
			run := retest.RunOf(source.Shortest, source.File, under)
			found = append(found, &retest.Finding{Runs: []retest.FailedRun{run}, Rate: rate})
		}
	}
	return found
}

// cameFrom reports whether an assessment has counted a run for a finding. The run's name may add the chosen knobs.
func cameFrom(run *retest.FailedRun, source *assess.Finding) bool {
	name := testname.Of(run.Path)
	name.Knobs = nil
	return (run.Path == source.File.Path || name.String() == source.File.Path) &&
		retest.LastingCause(run.Symptom) == retest.LastingCause(triage.SymptomOf(source.Example))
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
