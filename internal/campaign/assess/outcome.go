package assess

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/shape"
	"raftsim/scenarios"
)

// The outcomes of a line in JSON, beside those of [rule.Evidence.Outcome] and the verdicts of runs. Printed results
// have [Line.Label] instead.
const (
	Passed = "pass"
	Failed = "FAIL"
	// Accepted is the outcome of a line whose failures are all known.
	Accepted = "known"
	// NotTested is the outcome of a case that took place in none of its runs.
	NotTested = "not tested"
	NotRun    = "not run"
)

// Warned is the label of a rule whose test has ended with a warning.
const Warned = "warning"

// Line is the outcome of a case, a rule, a stage, or a check whose failure belongs to no rule.
type Line struct {
	// Name is the name in commands, or "".
	Name    string `json:"name,omitempty"`
	Title   string `json:"title"`
	Outcome string `json:"outcome"`
	// Text backs the outcome. Remedy, which may be empty, says how to complete the test.
	Text   string `json:"detail"`
	Remedy string `json:"remedy,omitempty"`
	// Activity is set for an activity that has shown its steps.
	Activity *ActivityRecord `json:"activity,omitempty"`
	// State is that of the test's obligation.
	State obligation.State `json:"-"`
	// absent is that of the [standing].
	absent bool
	// warned is set for a rule whose test has ended with a warning, which is no gap.
	warned bool
}

// Label returns the word for the line in printed results. Every kind of gap has one of two.
func (l Line) Label() string {
	if l.warned {
		return Warned
	}
	if l.Incomplete() || l.Outcome == NotRun {
		return l.State.String()
	}
	return l.Outcome
}

// Incomplete reports whether the line's runs have neither failed nor completed its test.
func (l Line) Incomplete() bool {
	return slices.Contains([]string{NotTested, rule.Partly, rule.NotProvoked, rule.NotCheckable}, l.Outcome)
}

// standing is what a row's runs have established of its test. Its label is only printed.
type standing struct {
	label string
	state obligation.State
	// absent is set if the test had runs, and took place in none of them.
	absent bool
}

var (
	isPassed       = standing{label: Passed, state: obligation.Shown}
	isHeld         = standing{label: rule.Held, state: obligation.Shown}
	isFailed       = standing{label: Failed, state: obligation.Failed}
	isAccepted     = standing{label: Accepted, state: obligation.Failed}
	isPartly       = standing{label: rule.Partly}
	isNotRun       = standing{label: NotRun}
	isNotTested    = standing{label: NotTested, absent: true}
	isNotProvoked  = standing{label: rule.NotProvoked, absent: true}
	isNotCheckable = standing{label: rule.NotCheckable, absent: true}
)

// Line returns the outcome of a row that has a Case.
func (r *Row) Line() Line {
	l := Line{Name: r.Case.Name, Title: r.Case.Title}
	var outcome standing
	if r.IsRule() {
		outcome, l.Text = r.ruleOutcome()
	} else {
		outcome, l.Text = r.caseOutcome()
	}
	if r.IsActivity() && r.activity.Possible > 0 {
		l.Activity = &r.activity
	}
	switch gap := r.idleOption(); {
	case outcome.absent && !r.IsRule() && r.Missed != nil:
		l.Remedy = r.Missed.Remedy
	case outcome.absent || outcome == isPartly:
		l.Remedy = remedyOf(&r.Evidence)
		if r.IsRule() && r.ruleIsMoot() {
			outcome.state = obligation.NotApplicable
		}
	case outcome.state == obligation.Shown && gap != nil:
		outcome, l.Text, l.Remedy = isPartly, gap.Describe(), gap.Remedy
	}
	l.Outcome, l.State, l.absent = outcome.label, outcome.state, outcome.absent
	if outcome == isPartly && r.Evidence.Warning != "" {
		l.warned, l.Text = true, r.Evidence.Warning
	}
	return l
}

// idleOption returns a trait or a knob that the row's name asks for and that has had no effect in any run, or nil.
func (r *Row) idleOption() *obligation.Count {
	fixesShape, fixesKnobs := r.name.Shape != shape.Shape{}, r.name.Knobs != nil
	for i := range r.Account.Counts {
		c := &r.Account.Counts[i]
		if c.Shown == 0 && c.Missed > 0 && (fixesShape && verdict.IsShape(c.Key) || fixesKnobs && verdict.IsKnob(c.Key)) {
			return c
		}
	}
	return nil
}

// ruleIsMoot reports whether the user has waived the row's rule, or runs have shown that none of its situations matter.
func (r *Row) ruleIsMoot() bool {
	e := &r.Evidence
	return e.Total() == 0 && (r.ruleIsWaived() || len(e.Required) > 0 && len(e.Missing()) == 0)
}

// ruleIsWaived reports whether the user has turned off a check or a fault that the row's rule needs.
func (r *Row) ruleIsWaived() bool {
	return slices.ContainsFunc(r.Account.Counts, func(c obligation.Count) bool {
		return c.Kind == obligation.Rule && c.Waived
	})
}

// ruleIsLeftOut reports whether the user has declared the gap of the row's rule.
func (r *Row) ruleIsLeftOut() bool {
	return slices.ContainsFunc(r.Account.Counts, func(c obligation.Count) bool {
		return c.Kind == obligation.Rule && c.Declared
	})
}

// Untested returns the reason why a row is a case that took place in none of its passing runs, or "".
func (r *Row) Untested() string {
	if r.happened == 0 && r.Missed != nil {
		return r.Missed.Reason
	}
	return ""
}

func (r *Row) caseOutcome() (outcome standing, text string) {
	of := func(n uint64) string { return fmt.Sprintf("%d of %s", n, countRuns(r.Runs)) }
	switch errors := r.Verdicts[scenarios.Error]; {
	case r.Runs == 0:
		return isNotRun, r.Skipped.String()
	case errors > 0 && r.Example.Verdict == scenarios.Error:
		return standing{label: string(scenarios.Error)}, of(errors) + ": " + r.Example.Detail
	case len(r.failures) > 0 && r.Example.Verdict == scenarios.Violation:
		return isFailed, r.failures.describe(of)
	case len(r.failures) > 0:
		return standing{label: string(r.Example.Verdict)}, r.failures.describe(of)
	case errors > 0: // the only violations were in audits
		return standing{label: string(scenarios.Error)}, of(errors) + " could not be run"
	case len(r.Unreached()) > 0:
		return isFailed, triage.Unreached(r.Unreached()[0])
	case r.known > 0:
		return isAccepted, of(r.known) + " failed with a known cause"
	case r.IsActivity():
		return r.activityOutcome()
	case r.IsShapes() && len(r.auditFailures) == 0:
		return r.shapesOutcome()
	case r.Untested() != "":
		return isNotTested, r.Untested()
	case len(r.auditFailures) > 0:
		return isPartly, "the case took place, but the audit after it failed in " + r.auditFailures.describe(of)
	case r.cutShort():
		return isPartly, fmt.Sprintf("%d of %s passed; %s", r.Runs, countRuns(r.planned), r.whyCutShort())
	case r.limited:
		return isPassed, fmt.Sprintf("%d of %s, up to the limit of system calls: %s",
			r.happened, countRuns(r.planned), cmp.Or(r.instance, r.Case.Happened))
	}
	return isPassed, of(r.happened) + ": " + cmp.Or(r.instance, r.Case.Happened)
}

// cutShort reports whether the command ended before some planned runs of the row. The limit of a stage does not count,
// because it is part of the plan.
func (r *Row) cutShort() bool { return r.Runs < r.planned && !r.limited }

func (r *Row) whyCutShort() string { return "the rest was left out: " + r.Skipped.String() }

// ruleOutcome returns the outcome of a rule's row, and a clause that backs it.
func (r *Row) ruleOutcome() (outcome standing, text string) {
	switch {
	case len(r.breaches) > 0:
		return isFailed, r.breaches.describe(countRuns)
	case len(r.knownBreaches) > 0:
		return isAccepted, r.knownBreaches.describe(countRuns)
	case r.Runs == 0:
		return isNotRun, r.Skipped.String()
	case r.Evidence.Outcome() == rule.Held:
		return isHeld, describeEvidence(&r.Evidence)
	case r.Evidence.Outcome() == rule.Partly && r.Example != nil && r.Example.Verdict == scenarios.Violation:
		met, required := r.Evidence.Progress()
		return isPartly, fmt.Sprintf("%d of %d situations; a run failed with %s", met, required, r.Example.ID)
	case r.Evidence.Outcome() == rule.Partly:
		return isPartly, describeEvidence(&r.Evidence)
	case r.Example != nil && r.Example.Verdict == scenarios.Error:
		return isNotProvoked, "the run ended with an error"
	case r.Example != nil && r.Evidence.Reason == "":
		return isNotProvoked, "the run failed first with " + cmp.Or(r.Example.ID, r.Example.Property)
	case r.Verdicts[KnownFailure] > 0 && r.Evidence.Reason == "":
		return isNotProvoked, "a known failure came first"
	case r.Evidence.Outcome() == rule.NotCheckable:
		return isNotCheckable, r.Evidence.String()
	}
	return isNotProvoked, r.Evidence.String()
}

// describeEvidence returns the text of a rule that no run has broken.
func describeEvidence(e *rule.Evidence) string {
	states, sites := uint64(e.Count(rule.DiskStates)), uint64(e.Count(rule.CrashSites))
	if states == 0 {
		return e.String()
	}
	return fmt.Sprintf("%s at %s, in %s", count(states, "disk state"), count(sites, "file operation"), e)
}

// remedyOf returns the first change that would complete the test of a rule, or "".
func remedyOf(e *rule.Evidence) string {
	remedy := e.Remedy
	for _, missing := range e.Missing() {
		remedy = cmp.Or(remedy, missing.Remedy)
	}
	return remedy
}

// NeedsMoreSeeds reports whether another seed could complete the test of a rule.
func (r *Row) NeedsMoreSeeds() bool {
	outcome, _ := r.ruleOutcome()
	return r.Runs > 0 && r.Evidence.NeedsMoreSeeds() && (outcome == isPartly || outcome == isNotProvoked)
}
