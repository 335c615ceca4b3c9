package recall

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/library"
	"raftsim/internal/util/lists"
)

// maxFindings bounds the findings of a subject.
const maxFindings = 32

// Result is what is remembered of a subject.
type Result struct {
	// Findings starts with those of the last command, in the order in which it printed them.
	Findings []*Finding
	History  assess.History
	Report   Report
}

// Report is the whole output of the last `raftsim run`.
type Report struct {
	// Text is "" if there was no run, and JSON also if there were too many.
	Text, JSON string
	// Subject names the build.
	Subject string
	Time    time.Time
	Failed  bool
}

// Open returns the findings whose runs no later `raftsim run` has passed, those that a retest has found gone last.
func (r *Result) Open() []*Finding {
	var failing, gone []*Finding
	for _, f := range r.Findings {
		switch {
		case f.Passed:
		case f.Gone:
			gone = append(gone, f)
		default:
			failing = append(failing, f)
		}
	}
	return append(failing, gone...)
}

// Unverified returns the findings that no retest has found gone. One passing run of a saved seed shows no fix, so it
// includes those that are not open.
func (r *Result) Unverified() []*Finding {
	return slices.DeleteFunc(slices.Clone(r.Findings), func(f *Finding) bool { return f.Gone })
}

// Merge adds what another command has saved since this result was loaded. loaded lists the first runs of the findings
// that it had then.
func (r *Result) Merge(current *Result, loaded []assess.RunID) {
	r.History, r.Report = current.History, current.Report
	for _, f := range current.Findings {
		if !slices.Contains(loaded, f.Runs[0].RunID) {
			r.Add(f)
		}
	}
}

// FirstRuns returns the first run of each finding.
func (r *Result) FirstRuns() (ids []assess.RunID) {
	for _, f := range r.Findings {
		ids = append(ids, f.Runs[0].RunID)
	}
	return ids
}

// Suspects returns the runs that are likely to end a default run: the best of each finding, and then their others. Each
// part has the cheapest first. known may be nil.
func (r *Result) Suspects(known *triage.Known) (ids []assess.RunID) {
	var best, others []Run
	for _, f := range r.Open() {
		if s := f.Runs[0].Symptom; known.Match(s) == nil && !library.HasMechanism(&s.Fields) {
			best, others = append(best, *f.Select("")), append(others, f.Runs...)
		}
	}
	for _, runs := range [][]Run{best, others} {
		slices.SortStableFunc(runs, func(a, b Run) int { return cmp.Compare(a.Events, b.Events) })
		for _, run := range runs {
			ids = lists.AppendNew(ids, run.RunID)
		}
	}
	return ids
}

// Clear prepares for a new report, whose command has passed some runs. It forgets the findings that were kept.
func (r *Result) Clear(passed []assess.RunID) {
	r.Findings = slices.DeleteFunc(r.Findings, func(f *Finding) bool { return f.Kept })
	for _, f := range r.Findings {
		f.Reported = false
		f.Passed = f.Passed || f.Gone || slices.Contains(passed, f.Select("").RunID)
	}
}

// Add puts new findings first. An earlier one stays, because the command may not have reached it, unless a new one is
// the same. Two bugs can have one cause, so a finding is replaced only by a failure of its own scenario.
func (r *Result) Add(found ...*Finding) {
	all := slices.Clone(found)
	for _, old := range r.Findings {
		i := slices.IndexFunc(found, func(f *Finding) bool {
			sameCause := slices.Contains(f.causes(), old.causes()[0]) || slices.Contains(old.causes(), f.causes()[0])
			return sameCause && old.Runs[0].Path == f.Runs[0].Path
		})
		if i < 0 {
			all = append(all, old)
		} else {
			found[i].AddRuns(old.Runs...)
		}
	}
	r.Findings = all[:min(len(all), maxFindings)]
}
