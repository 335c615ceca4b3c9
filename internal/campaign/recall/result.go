package recall

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/library"
	"raftsim/internal/util/lists"
	"raftsim/scenarios/subject"
)

// maxClosed bounds the closed findings of a subject. Any other finding stays until a command replaces it.
const maxClosed = 32

// Result is what is remembered of a subject.
type Result struct {
	// Findings starts with those of the last command, in the order in which it printed them.
	Findings []*retest.Finding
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
	// Unretestable is the result of [Unretestable].
	Unretestable []string
}

// Open returns the findings whose runs no later `raftsim run` has passed, those that a retest has found gone last.
func (r *Result) Open() []*retest.Finding {
	var failing, gone []*retest.Finding
	for _, f := range r.Findings {
		switch {
		case f.Passed, retest.IsShortfall(f.Runs[0].Symptom.Check): // no single run shows it
		case f.Gone:
			gone = append(gone, f)
		default:
			failing = append(failing, f)
		}
	}
	return append(failing, gone...)
}

// Find returns the finding that an earlier load has returned, or nil if another command has replaced it since.
func (r *Result) Find(loaded *retest.Finding) *retest.Finding {
	for _, f := range r.Findings {
		if f.Runs[0].Same(loaded.Runs[0]) && sameTest(f, loaded) {
			return f
		}
	}
	return nil
}

// sameTest reports whether two findings have the same build and scenario text.
func sameTest(a, b *retest.Finding) bool {
	return a.Build == b.Build && a.Runs[0].Text == b.Runs[0].Text
}

// Suspects returns the runs that are likely to end a default run: the best of each finding, and then their others. Each
// part has the cheapest first. known may be nil.
func (r *Result) Suspects(known *triage.Known) (ids []assess.RunID) {
	var best, others []retest.FailedRun
	for _, f := range r.Open() {
		if s := f.Runs[0].Symptom; known.Match(s) == nil && !library.HasMechanism(&s.Fields) {
			best, others = append(best, *f.Select("")), append(others, f.Runs...)
		}
	}
	for _, runs := range [][]retest.FailedRun{best, others} {
		slices.SortStableFunc(runs, func(a, b retest.FailedRun) int { return cmp.Compare(a.Events, b.Events) })
		for _, run := range runs {
			ids = lists.AppendNew(ids, run.RunID)
		}
	}
	return ids
}

// Clear prepares for a new report, whose command has passed some runs. It closes the findings that are gone, and
// forgets those with a regression test.
func (r *Result) Clear(passed []assess.RunID) {
	var rest []*retest.Finding
	closed := 0
	for _, f := range r.Findings {
		f.Reported, f.Closed = false, f.Gone
		f.Passed = f.Passed || f.Gone || slices.Contains(passed, f.Select("").RunID)
		if f.Closed {
			closed++
		}
		if !f.Kept && (!f.Closed || closed <= maxClosed) {
			rest = append(rest, f)
		}
	}
	r.Findings = rest
}

// AcceptEdits removes and returns the findings that a retest has reported as outdated, if their scenario has now run in
// its new form or does not exist.
func (r *Result) AcceptEdits(ran []string, under *subject.Subject) (removed []*retest.Finding) {
	source := func(path string) string { return resolve(testname.Of(path).Source) }
	for _, f := range r.Findings {
		same := func(path string) bool { return source(path) == source(f.Outdated) }
		if f.Outdated != "" && (slices.ContainsFunc(ran, same) || deleted(f.Outdated, under)) {
			removed = append(removed, f)
		}
	}
	r.Findings = slices.DeleteFunc(r.Findings, func(f *retest.Finding) bool { return slices.Contains(removed, f) })
	return removed
}

func deleted(path string, under *subject.Subject) bool {
	_, _, err := assess.Load(under, path)
	return err != nil && !userfile.Exists(testname.Of(path).Source)
}

// Add puts new findings first. An earlier one stays, because the command may not have reached it, unless a new one is
// the same. Two bugs can have one cause, so a finding is replaced only by a failure of its own scenario.
func (r *Result) Add(found ...*retest.Finding) {
	all := slices.Clone(found)
	for _, old := range r.Findings {
		was := &old.Runs[0]
		i := slices.IndexFunc(found, func(f *retest.Finding) bool {
			if f.TestedSubject != "" && f.TestedSubject != old.TestedSubject { // the program may ignore f
				return false
			}
			return was.Path == f.Runs[0].Path && (f.HasCause(was.Symptom) || old.HasCause(f.Runs[0].Symptom))
		})
		if i < 0 {
			all = append(all, old)
			continue
		}
		f := found[i]
		f.AddRuns(old.Runs...)
		// The user may have repeated only the seeds that failed, which makes the bug look frequent.
		if sameTest(f, old) && old.Rate.Runs > f.Rate.Runs && (old.Measured || !f.Measured) {
			f.Rate, f.Measured = old.Rate, old.Measured
		}
	}
	r.Findings = all
}
