package retest

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/campaign/userfile"
	"raftsim/internal/generate/cases"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// This file compares a finding's saved scenario with the one that its name loads now. The settings under `cluster` and
// `knobs` configure the subject, so changing them can be a fix. Any other edit can hide the bug, so the saved scenario
// must then pass too. A generator or a built-in scenario that has changed is no edit: the saved text replaces it.

// TextOf returns the text that a finding saves of a run's scenario.
func TextOf(file scenarios.File, under *subject.Subject, seed uint64) string {
	return string(script.Format(scenarioOf(file, under, seed)))
}

// parseSaved reads a formatted copy of a file. Its lines are not those of the file, so failures must not cite them.
func parseSaved(path string, text []byte) (scenarios.File, error) {
	file, err := scenarios.Parse(path, text)
	if err != nil {
		return file, err
	}
	for i := range file.Scenario.Expect {
		file.Scenario.Expect[i].Position = script.Position{}
	}
	return file, nil
}

// scenarioOf leaves a written scenario unfitted, because the subject's timing can change with its build.
func scenarioOf(file scenarios.File, under *subject.Subject, seed uint64) *script.Scenario {
	if file.Draw == nil && file.Source != nil {
		return file.Scenario
	}
	return file.For(under, seed)
}

// loadBase loads the scenario that a name varies, and reports whether there is one.
func loadBase(path string, under *subject.Subject) (scenarios.File, bool) {
	name := testname.Of(path)
	if name.Vary == "" {
		return scenarios.File{}, false
	}
	base, err := scenarios.LoadFor(under, testname.Name{Source: name.Source, Settings: name.Settings}.String())
	return base, err == nil
}

// SaveBase sets the Base of a variation, unless the original has been edited since the run.
func (r *FailedRun) SaveBase(under *subject.Subject) {
	if base, ok := loadBase(r.Path, under); ok {
		if file, err := scenarios.LoadFor(under, r.Path); err == nil && TextOf(file, under, r.Seed) == r.Text {
			r.Base = TextOf(base, under, r.Seed)
		}
	}
}

// withSaved returns the example of a run's present scenario, followed by that of its saved text if they differ.
func (e Example) withSaved(run *FailedRun, under *subject.Subject) []Example {
	if e.File.Draw != nil && cases.At(run.Path) != nil { // it is written for each build, and proves its own situations
		return []Example{e}
	}
	saved, err := parseSaved(run.Path, []byte(run.Text))
	if err != nil {
		e.withoutText = e.File.Draw == nil
		return []Example{e}
	}
	before, now := saved.Scenario, scenarioOf(e.File, under, run.Seed)
	// An earlier release saved a schedule without fitting it.
	if sameBody(before, now) || e.File.Draw == nil && sameBody(before, e.File.Scenario) {
		return []Example{e}
	}
	byRaftsim := suppliedByRaftsim(e.File, under)
	if base, ok := loadBase(run.Path, under); ok {
		if original, err := script.Read(run.Path, []byte(run.Base)); err == nil {
			before, now = original, scenarioOf(base, under, run.Seed)
			byRaftsim = byRaftsim || sameBody(before, now)
		}
	}
	if byRaftsim {
		saved.Path = e.File.Path
		e.File, e.superseded = saved, true
		return []Example{e}
	}
	edit := describeEdit(before, now)
	if edit == "" {
		return []Example{e}
	}
	// The saved timeline may name a node that the present cluster lacks. It then keeps its own settings.
	configured, err := parseSaved(run.Path, script.Format(withSettings(saved.Scenario, now)))
	if err == nil && e.File.Draw == nil {
		saved = configured
	}
	old := e
	old.File, old.edit, e.edited = saved, run.Path+" differs from the scenario that failed: "+edit, true
	return []Example{e, old}
}

// suppliedByRaftsim reports whether the user cannot have edited a scenario, and its saved text can replace it. The text
// of a built-in file is not fitted to other subjects.
func suppliedByRaftsim(file scenarios.File, under *subject.Subject) bool {
	if file.Draw == nil && file.Source == nil { // a schedule, which may be in a corpus file
		return true
	}
	return !userfile.IsRegular(testname.Of(file.Path).Source) &&
		(file.Draw != nil || under.Capabilities().Has(capability.Reference))
}

// sameBody reports whether a parsed scenario has the runs of another.
func sameBody(parsed, other *script.Scenario) bool { return body(parsed) == body(withDefaults(other)) }

// withDefaults adds the values that the parser supplies.
func withDefaults(sc *script.Scenario) *script.Scenario {
	if parsed, err := script.Read(sc.Name, script.Format(sc)); err == nil {
		return parsed
	}
	return sc
}

// onlySaved returns the example of a run whose scenario no longer loads. Without a saved text, it has no scenario.
func (e Example) onlySaved(run *FailedRun, loadErr error) Example {
	e.File, e.edit = scenarios.File{Path: run.Path}, run.Path+" no longer exists"
	if userfile.Exists(testname.Of(run.Path).Source) {
		e.edit = fmt.Sprintf("%s cannot be loaded (%v)", run.Path, loadErr)
	}
	if saved, err := parseSaved(run.Path, []byte(run.Text)); err == nil {
		e.File = saved
	}
	return e
}

// withSettings returns a copy of a scenario with the subject's settings of another.
func withSettings(sc, from *script.Scenario) *script.Scenario {
	c := *sc
	c.Cluster, c.Knobs, c.Mutant, c.Subject = from.Cluster, from.Knobs, from.Mutant, from.Subject
	// A late start and the speed of the disks belong to the test, so changing them is no fix.
	c.Cluster.Late, c.Cluster.DiskSync = sc.Cluster.Late, sc.Cluster.DiskSync
	return &c
}

// body formats a scenario without the keys that leave its runs unchanged.
func body(sc *script.Scenario) string {
	c := *sc
	c.Name, c.About, c.Mutant, c.Subject, c.Seeds = "body", "", "", "", seedList(1)
	return string(script.Format(&c))
}

// describeEdit says how a scenario has changed apart from the subject's settings, or returns "" if it has not.
func describeEdit(before, now *script.Scenario) string {
	now = withDefaults(now)
	before = withSettings(before, now)
	if body(before) == body(now) {
		return ""
	}
	for _, entry := range before.Timeline {
		text := script.FormatEntry(&entry)
		if !slices.ContainsFunc(now.Timeline, func(e script.Entry) bool { return script.FormatEntry(&e) == text }) {
			return "the timeline no longer has `" + text + "`"
		}
	}
	rest, part := *before, "the expectations have changed"
	rest.Expect = now.Expect
	if body(&rest) != body(now) {
		part = "the test has changed"
	}
	lines := slices.Collect(strings.Lines(body(now)))
	for line := range strings.Lines(body(before)) {
		if !slices.Contains(lines, line) {
			return part + ", and had `" + strings.Trim(line, " -\n") + "`"
		}
	}
	return part
}
