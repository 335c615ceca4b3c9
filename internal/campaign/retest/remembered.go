package retest

import (
	"slices"

	"raftsim/internal/generate/testname"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// Remembered returns a copy of a finding of the last result, with its examples. The scenario of its first run has to
// show the fix, and the other runs are only repeated.
func (l *Loader) Remembered(stored *Finding) Finding {
	f, first := *stored, stored.Runs[0]
	f.Check, f.Code, f.Rate = first.Symptom.Check, first.Symptom.Code, f.Rate.Measured()
	f.Examples = l.examplesOf(&first)
	pinned := testname.Of(f.Examples[0].File.Path).Pin != nil && testname.Of(first.Path).Pin == nil
	if pinned && !f.Measured { // the other runs were of other scenarios
		f.Rate = Rate{}
	}
	if e := &f.Examples[0]; IsShortfall(f.Check) && e.File.Scenario != nil {
		e.listSeeds(first.Seeds)
	}
	for _, run := range append([]FailedRun{*f.Select("")}, f.Runs[1:]...) {
		if run.RunID != first.RunID {
			l.addRepetition(&f, &run)
		}
	}
	return f
}

// examplesOf returns the example of a run of the last result, followed by its saved text if the user has edited that.
func (l *Loader) examplesOf(run *FailedRun) []Example {
	file, err := l.Scenario(run.Path)
	e := (&Record{FailedRun: *run, File: file}).example()
	if err != nil {
		return []Example{e.onlySaved(run, err)}
	}
	e.File, _ = l.pin(file, run.Seed)
	if IsShortfall(run.Symptom.Check) { // any edit that makes the seeds reach the state or meet the goal is a fix
		return []Example{e}
	}
	return e.withSaved(run, l.Subject)
}

func (l *Loader) addRepetition(f *Finding, run *FailedRun) {
	if e := l.examplesOf(run)[0]; e.superseded && e.File.Path != f.Examples[0].File.Path {
		e.Once = true
		f.Examples = append(f.Examples, e)
		return
	}
	if i := slices.IndexFunc(f.Examples, func(e Example) bool { return e.File.Path == run.Path }); i >= 0 {
		f.Examples[i].Seeds = lists.AppendNew(f.Examples[i].Seeds, run.Seed)
		return
	}
	file, err := l.Scenario(run.Path)
	e := Example{File: file, Seeds: []uint64{run.Seed}, Once: true}
	if err != nil {
		e = e.onlySaved(run, err)
	}
	if e.File.Scenario == nil { // the first scenario suffices to show a fix
		l.Notef("%s is not repeated: %s\n", run.ID(), e.edit)
		return
	}
	f.Examples = append(f.Examples, e)
}

// OnlyRepeat limits a retest to the saved seeds. It can then show that the bug has returned, but no fix.
func (f *Finding) OnlyRepeat() {
	for i := range f.Examples {
		f.Examples[i].Once = true
	}
}

// varies reports whether the next seeds generate other scenarios than a seed does.
func varies(file scenarios.File, under *subject.Subject, seed uint64) bool {
	const compared = 8
	text := TextOf(file, under, seed)
	for i := range uint64(compared) {
		if file.Draw != nil && text != TextOf(file, under, seed+1+i) {
			return true
		}
	}
	return false
}
