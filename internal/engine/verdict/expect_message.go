package verdict

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/script"
)

// This file relates a failure to the item of `expect` that it breaks. Invariants and linearizability are left out: they
// are checked whatever the file says.

// citeExpectation makes the message of an unmet expectation start with its file, its line and its demand.
func (r *Run) citeExpectation(f *observe.Finding) {
	if violates := r.scenario.Violates(); f.Warning || violates != "" && violates != f.Property {
		return
	}
	e, kind := r.brokenExpectation(f), failure.Lookup(f.Property, f.Code)
	if e == nil || kind == nil || f.Origin == failure.FromAbort { // a message storm fails any scenario
		return
	}
	plain := kind.Message(f.Fields)
	r.locate(&f.Fields, e)
	if f.Fields.File != "" {
		want := script.Unwrap(r.asWritten(e))
		f.Fields.Expected = rowOf(want).expected(want, &f.Fields)
		if round := r.expect.round; round != nil {
			f.Fields.Expected += fmt.Sprintf(" after the await %s (t=%s)", round.Await, seconds(round.start))
		} else if r.readyAt != 0 {
			f.Fields.Expected += fmt.Sprintf(" after the start (t=%s)", seconds(r.readyAt))
		}
		if rowOf(want).holdsThroughout(want) {
			f.Fields.UnmetAt = f.At
		}
		f.Detail = strings.Replace(f.Detail, plain, kind.Message(f.Fields), 1)
	}
}

// asWritten returns an item of the run's scenario, without the delay of `start: ready`.
func (r *Run) asWritten(e *script.Expectation) script.Want {
	for i := range r.scenario.Expect {
		if r.readyAt != 0 && e == &r.scenario.Expect[i] {
			return r.written.Expect[i].Want
		}
	}
	return e.Want
}

// brokenExpectation returns the item whose check has made a finding, or nil.
func (r *Run) brokenExpectation(f *observe.Finding) *script.Expectation {
	x := &r.expect
	if x.current != noObligation && r.plan[x.current].Check == f.Property {
		return &r.scenario.Expect[slices.Index(x.obligations, x.current)]
	}
	return r.findExpectation(func(want script.Want) bool {
		switch want := want.(type) {
		case script.Liveness:
			return f.Property == script.Progress && x.checksLiveness && want == *x.liveness
		case script.ReplicasIdentical:
			return f.Property == script.ReplicasAgree && x.digests
		}
		return false
	})
}

// findExpectation returns the first matching item that applies to the run's subject, or nil.
func (r *Run) findExpectation(matches func(script.Want) bool) *script.Expectation {
	for i := range r.scenario.Expect {
		if e := &r.scenario.Expect[i]; matches(e.Want) && r.applies(e) {
			return e
		}
	}
	return nil
}

// citeViolates adds the line of `violates` to a run that did not end with that violation.
func (r *Run) citeViolates(res *Result) {
	e := r.findExpectation(func(want script.Want) bool { return want.Key() == script.Violates{}.Key() })
	if e != nil && res.Property == ExpectedViolation && res.Fields.File == "" {
		r.locate(&res.Fields, e)
		res.Detail = failure.Location(&res.Fields) + res.Detail
	}
}

func (r *Run) locate(f *failure.Fields, e *script.Expectation) {
	f.File, f.Line = Locate(r.path, r.scenario, e)
}

// Locate returns the file and the line of an expectation, given the name under which its scenario runs. The file is ""
// if a generator has written the expectation, and the line is 0 if the text that runs has other lines.
func Locate(runPath string, sc *script.Scenario, e *script.Expectation) (file string, line int) {
	name := testname.Of(runPath)
	saved := name.Vary == "" && slices.Contains([]string{".yaml", ".yml"}, path.Ext(name.Source))
	keepsExpectations := sc.Generator()+":" == testname.Deadlines
	if sc.Generator() != "" && !saved && !keepsExpectations {
		return "", 0
	}
	// Only a setting with an index changes an item that the file is known to have.
	mayAdd := func(s script.Setting) bool {
		rest, found := strings.CutPrefix(s.Key, "expect")
		return found && strings.IndexAny(rest, "0123456789") != 1
	}
	if slices.ContainsFunc(name.Settings, mayAdd) || keepsExpectations && !saved && name.Vary == "" {
		return name.Source, 0
	}
	return name.Source, e.Position.Line
}

// Relocate changes the file and the line of each failed expectation. The file "" removes both from the message.
func Relocate(r *Result, move func(file string, line int) (string, int)) {
	if r.Fields.File == "" && len(r.Others) == 0 {
		return
	}
	edit := func(detail *string, f *failure.Fields) {
		if old := failure.Location(f); old != "" {
			f.File, f.Line = move(f.File, f.Line)
			*detail = strings.Replace(*detail, old, failure.Location(f), 1)
		}
	}
	all := append([]Failure{r.failure()}, r.Others...)
	for i := range all {
		f := &all[i]
		edit(&f.Detail, &f.Fields)
		if f.Finding != nil {
			f.Finding = new(*f.Finding)
			edit(&f.Finding.Detail, &f.Finding.Fields)
		}
	}
	r.describe(&all[0])
	r.Others = append([]Failure(nil), all[1:]...)
}

func describeOn(on *script.Selector) string {
	if on == nil {
		return ""
	}
	return " on " + on.String()
}

func describeDeadline(by script.Deadline) string {
	if by.End {
		return "the end"
	}
	return by.At.String()
}

// describeWindow returns "" for the whole run, whose to is 0.
func describeWindow(from, to time.Duration) string {
	if to == 0 {
		return ""
	}
	return fmt.Sprintf(" from %v to %v", from, to)
}

func describeTime(by script.Deadline, from, to time.Duration) string {
	return cmp.Or(describeWindow(from, to), " at "+describeDeadline(by))
}
