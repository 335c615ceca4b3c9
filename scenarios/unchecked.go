package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/library"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
)

// own reports whether the scenario is the user's, so that a pass requires all that it asks for. That is the default.
// Built-in and generated scenarios serve every subject, so they expect more than some can show.
func (f File) own() bool {
	return !f.shared && !f.generated && f.Draw == nil && f.Scenario.Generator() == ""
}

// tracedFromBuiltIn reports whether the scenario of a trace, whose original path is source, is built in. The text
// includes the path's settings, so with settings only the path identifies a built-in scenario.
func (f File) tracedFromBuiltIn(source string) bool {
	var settings []script.Setting
	f.Path, settings = cutSettings(source)
	if original, err := f.shippedSource(); err == nil && len(settings) > 0 {
		f.Source = original
	}
	return f.builtIn()
}

// require sets what a pass of this file needs, and gives the run the verdict that follows.
func (f File) require(r *Result, o Options) {
	plan := r.Obligations
	switch {
	case plan == nil: // the run was not made, or an [Options].Elsewhere has filled in the result
		return
	case f.own():
		plan.RequireAsked()
		safety := plan.Find(obligation.Expectation, verdict.SafetyCheck)
		if safety != nil && safety.IsGap() && r.Property == "" && f.writesAlways() {
			safety.Need, safety.Check = obligation.Always, verdict.SafetyCheck
		}
	case f.deadlines && f.around.own(): // one variation may leave nothing to measure, but not all of them
		for i := range plan {
			plan[i].Need = max(plan[i].Need, min(plan[i].Asked, obligation.Once))
		}
	}
	verdict.Derive(r)
	requireChecks(r, o)
}

// writesAlways reports whether the user has written `always`, which the parser otherwise supplies.
func (f File) writesAlways() bool {
	source := f.Source
	if f.original != nil {
		source = f.original.source
	}
	return slices.ContainsFunc(script.Written(source, nil), func(k script.Key) bool { return k.Path == "expect.always" })
}

// requireChecks makes a pass inconclusive if the run has not shown an obligation that every run must. If it has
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

// missingChecks describes the obligations that every run must show and this one has not, and reports whether there
// are any.
func missingChecks(r *Result) (verdict.Failure, bool) {
	var names, lines []string
	for _, u := range r.Obligations.Unmet(obligation.Always) {
		if !u.IsGap() { // a failure came first
			continue
		}
		name := verdict.CheckName(&u)
		line := "cannot check " + name + ": " + u.Reason
		if u.Remedy != "" {
			line += " (" + u.Remedy + ")"
		}
		names, lines = append(names, name), lists.AppendNew(lines, line)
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
