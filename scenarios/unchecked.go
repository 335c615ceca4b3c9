package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/library"
	"raftsim/internal/model/script"
)

// writtenByUser reports whether a file that was read from disk is neither built in nor a saved generated scenario.
// Those serve every subject, so they expect more than some can show.
func (f File) writtenByUser() bool {
	return !f.builtIn() && f.Scenario.Generator() == ""
}

// tracedFromUser is writtenByUser for the scenario of a trace, whose original path is source. The text includes the
// path's settings, so with settings only the path identifies a built-in scenario.
func (f File) tracedFromUser(source string) bool {
	var settings []script.Setting
	f.Path, settings = cutSettings(source)
	if original, err := f.shippedSource(); err == nil && len(settings) > 0 {
		f.Source = original
	}
	return f.writtenByUser()
}

// requireChecks makes a pass inconclusive if the run could not check something that the scenario names. If the run has
// only failures that may be accepted as known, it gets a further, inconclusive one.
func requireChecks(r *Result, o Options) {
	f, missing := missingChecks(r)
	switch {
	case !missing, r.Verdict == Error:
	case r.Verdict == Pass && r.Property == "":
		r.ID, r.Verdict, r.Property, r.Code = f.ID, f.Verdict, f.Property, f.Code
		r.Fields, r.Detail, r.At = f.Fields, f.Detail, f.At
	case r.Verdict != Pass:
		addMissingChecks(r, f, o)
	}
}

// addMissingChecks adds f to a failed run, unless another failure may have ended the run before the checks were due.
func addMissingChecks(r *Result, f verdict.Failure, o Options) {
	tolerated, number := true, 1
	for _, one := range r.Split() {
		listed := slices.Contains(o.Continue, one.Property) || slices.Contains(o.Continue, one.Property+"/"+one.Code)
		listed = listed || one.Fields.LibraryBug != "" && slices.Contains(o.Continue, library.All)
		aborted := one.Finding != nil && one.Finding.Origin == failure.FromAbort
		tolerated = tolerated && listed && !aborted
		f.After = append(f.After, one.ID)
		if one.Property == f.Property {
			number++
		}
	}
	if number > 1 {
		f.ID = fmt.Sprintf("%s#%d", f.ID, number)
	}
	f.Selector, f.Faults, f.Requested = f.ID, r.Faults, r.Requested
	selected := o.Failure == f.ID || o.Failure == f.Property && number == 1
	if tolerated || selected {
		r.Others = append(slices.Clip(r.Others), f)
	}
	if selected {
		*r = r.Split()[len(r.Others)]
	}
}

// missingChecks describes the checks that the scenario names and the run could not make, and reports whether there are
// any.
func missingChecks(r *Result) (verdict.Failure, bool) {
	var names, lines []string
	for _, u := range r.Unchecked {
		if !u.Expected {
			continue
		}
		line := "cannot check " + u.Check + ": " + u.Reason
		if u.Remedy != "" {
			line += " (" + u.Remedy + ")"
		}
		names, lines = append(names, u.Check), append(lines, line)
	}
	if len(lines) == 0 {
		return verdict.Failure{}, false
	}
	kind := failure.CannotCheck
	fields := failure.Fields{Reason: strings.Join(slices.Compact(names), ", "), Text: strings.Join(lines, "; ")}
	return verdict.Failure{
		ID: kind.Check + "/" + kind.Code, Verdict: Inconclusive, Property: kind.Check, Code: kind.Code,
		Fields: fields, Detail: fields.Expand(kind.Detail), At: r.Virtual,
	}, true
}
