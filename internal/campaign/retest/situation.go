package retest

import (
	"slices"
	"strings"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// missing says why a run without the failure could not have shown it, or returns "" if it could. continued reports
// whether the run went on after other failures.
func (f *Failure) missing(e *Example, r *scenarios.Result, continued bool) string {
	if reason := f.unchecked(r, continued); reason != "" {
		return reason
	}
	if r.Missed != nil {
		return r.Missed.Reason
	}
	for _, note := range r.Omissions {
		if note.Topic == noeffect.History && f.Check == script.Linearizability ||
			note.Topic == noeffect.Liveness && f.Check == script.Progress {
			return note.String()
		}
	}
	if !r.ElectionsUnknown && r.Elections == 0 && f.Check != script.NoPanic && f.Check != verdict.Determinism {
		return "no leader was elected"
	}
	return e.missingFault(r)
}

// unchecked says why a run did not make the failure's check, or returns "".
func (f *Failure) unchecked(r *scenarios.Result, continued bool) string {
	if f.Check == "" || f.Check == verdict.Determinism {
		return ""
	}
	made := slices.Contains(r.Checked, f.Check)
	for _, line := range r.NotJudged {
		name, _, _ := strings.Cut(line, ": ")
		// A check that was made is also listed if an earlier failure ended it.
		if name == f.Check && (!made || continued) || f.Code != "" && name == f.ID() {
			return "not checked: " + line
		}
	}
	// Assertions, workloads and etcd's API are checked whether or not a scenario asks for them.
	implicit := f.Check == script.Assertion || f.Check == script.Workload || f.Check == script.API
	if !made && !implicit {
		return f.Check + " was not checked"
	}
	return ""
}

// missingFault names a fault that the old failure may need and that had no effect in a run, or returns "".
func (e *Example) missingFault(r *scenarios.Result) string {
	// Every entry of a minimal file is necessary.
	minimal := e.File.Scenario.Violates() != ""
	asked, fired := false, false
	for _, fault := range r.AllFaults {
		if fault.Asked > 0 && fault.Fired == 0 && (minimal || slices.Contains(e.Faults, fault.Kind)) {
			return "the fault " + fault.Kind + " had no effect"
		}
		asked, fired = asked || fault.Asked > 0, fired || fault.Fired > 0
	}
	if asked && !fired {
		return "no fault had any effect"
	}
	return ""
}
