package verdict

import (
	"slices"

	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
)

// This file derives the fields of a result that say what a run has checked and left out.

// Unchecked is a check that a run could not make.
type Unchecked struct {
	// Check is one of [script.Properties], or "sometimes/" and the name of a state.
	Check string
	// Reason says what was missing. Remedy, which may be empty, says what would make the check possible.
	Reason, Remedy string
	// Expected reports whether the scenario asks for this check by name. `always: safety` names none.
	Expected bool
}

// closePlan gives a reason to each obligation that a passing run has left without any outcome. A scenario that expects
// a violation asks for nothing else once it has occurred.
func closePlan(r *Result) {
	for i := range r.Obligations {
		o := &r.Obligations[i]
		if r.Property == "" {
			if o.State == obligation.NotShown {
				o.Miss("the run ended without evidence of it", "")
			}
			continue
		}
		if o.State == obligation.Failed && o.Check == r.Property {
			o.State = obligation.Shown
		}
		if o.State == obligation.NotShown && o.Asked != obligation.Optional && o.Kind != obligation.Check {
			o.Miss("the expected violation ended the run first", "move it to a scenario without violates")
		}
		o.Asked, o.Need = obligation.Optional, obligation.Optional
		o.Exempt("the expected violation ended the run")
	}
}

// Derive sets a result's Checked, Unchecked, NotJudged, Omissions, NotExercised, Missed and Exemptions from its
// Obligations, which are their only source.
func Derive(r *Result) {
	r.Checked, r.Unchecked, r.NotJudged, r.Omissions, r.Missed, r.Exemptions = nil, nil, nil, nil, nil, nil
	var parts, ended []string
	for i := range r.Obligations {
		switch o := &r.Obligations[i]; o.Kind {
		case obligation.Effect:
			if o.IsGap() {
				note := noeffect.Note{Line: o.Line, Round: o.Round, Topic: o.Name, Detail: o.Detail, Reason: o.Reason}
				r.Omissions = append(r.Omissions, note)
			}
		case obligation.Part:
			parts = append(parts, o.Name+": "+o.Reason)
			if o.Ended {
				ended = append(ended, o.Name)
			}
		case obligation.Measurement:
			parts = append(parts, o.Reason)
		case obligation.Exemption:
			r.Exemptions = append(r.Exemptions, o.Name)
		case obligation.Case, obligation.Rule, obligation.Activity:
			r.deriveTest(o)
		default:
			r.deriveCheck(o)
		}
	}
	r.Checked = slices.DeleteFunc(r.Checked, func(name string) bool { return slices.Contains(ended, name) })
	for _, u := range r.Unchecked {
		r.Checked = slices.DeleteFunc(r.Checked, func(name string) bool { return name == u.Check })
		r.NotJudged = append(r.NotJudged, u.Check+": "+u.Reason)
	}
	r.NotJudged, r.NotExercised = append(r.NotJudged, parts...), noeffect.Lines(r.Omissions)
}

func (r *Result) deriveCheck(o *obligation.Obligation) {
	switch {
	case o.Check == "":
	case o.IsGap() || o.Waived:
		u := Unchecked{o.Check, o.Reason, o.Remedy, max(o.Asked, o.Need) == obligation.Always}
		if !slices.Contains(r.Unchecked, u) {
			r.Unchecked = append(r.Unchecked, u)
		}
	case o.Kind != obligation.Probe && (o.State == obligation.Shown || o.State == obligation.Failed):
		if !slices.Contains(r.Checked, o.Check) {
			r.Checked = append(r.Checked, o.Check)
		}
	}
}

// deriveTest lists a case, a rule or an interruption that did not take place.
func (r *Result) deriveTest(o *obligation.Obligation) {
	if !o.IsGap() {
		return
	}
	missed := Unchecked{CheckName(o), o.Reason, o.Remedy, o.Need == obligation.Always}
	if missed.Expected {
		r.Unchecked = append(r.Unchecked, missed)
	}
	if r.Verdict == Pass && r.Property == "" || o.Kind == obligation.Case {
		if r.Missed == nil {
			r.Missed = &missed
		}
		r.Omissions = append(r.Omissions, noeffect.Note{Topic: missed.Check, Reason: o.Reason})
	}
}

// CheckName returns the name of an obligation in [Unchecked] and in the failure cannot-check.
func CheckName(o *obligation.Obligation) string {
	switch {
	case o.Check != "":
		return o.Check
	case o.Kind == obligation.Rule:
		return "rule " + o.Name
	case o.Kind == obligation.Activity:
		return "interrupt " + o.Name
	}
	return o.Title("")
}
