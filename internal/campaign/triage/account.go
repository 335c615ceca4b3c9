package triage

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
)

// KnownFailure replaces the verdict of a run whose failures are all known. It does not affect the exit code.
const KnownFailure scenarios.Verdict = "known"

// Account is what the runs of one scenario or campaign have shown. Every command and go test describes its gaps with
// one, and a results file stores it.
type Account struct {
	obligation.Tally
	// Generated is set if each run has another scenario, so that the runs share no timeline entries.
	Generated bool `json:"generated,omitempty"`
	// Warned counts the runs by warning.
	Warned map[string]uint64 `json:"warnings,omitempty"`
	// Machine sums up the tests of a user's state machine.
	Machine verdict.MachineCounts `json:"machine,omitzero"`
	// Deviations holds the warnings about the subject's Raft, which have a code.
	Deviations []Warning `json:"deviations,omitempty"`
}

// Add records a run.
func (a *Account) Add(r *scenarios.Result) {
	plan := r.Obligations
	if a.Generated {
		plan = obligation.WithoutLines(plan)
	}
	a.AddPlan(r, plan)
}

// AddPlan records a run whose plan the caller has translated.
func (a *Account) AddPlan(r *scenarios.Result, plan obligation.Plan) {
	if r.Verdict == KnownFailure { // the run counts as a pass, but the failure may have ended it
		plan = slices.DeleteFunc(slices.Clone(plan), func(o obligation.Obligation) bool {
			return o.State == obligation.NotShown && (o.Reason == "" || o.Reason == scenarios.NotComeTo)
		})
	}
	a.addMachine(r.Machine)
	a.Tally.Add(plan, r.Seed, r.Verdict == scenarios.Pass || r.Verdict == KnownFailure)
	for i, line := range r.Warnings {
		if !slices.Contains(r.Warnings[:i], line) {
			a.warn(line, 1)
		}
	}
}

func (a *Account) warn(line string, runs uint64) {
	if a.Warned == nil {
		a.Warned = map[string]uint64{}
	}
	a.Warned[line] += runs
}

// Merge adds the runs of another account.
func (a *Account) Merge(other *Account) {
	a.addMachine(other.Machine)
	a.Tally.Merge(&other.Tally)
	a.Generated = a.Generated || other.Generated
	for _, line := range slices.Sorted(maps.Keys(other.Warned)) {
		a.warn(line, other.Warned[line])
	}
	for _, w := range other.Deviations {
		a.addWarning(w)
	}
}

// skippedCheck is a check, or a part of one, that some runs have left out.
type skippedCheck struct {
	state obligation.State
	text  string
	runs  uint64
}

func (a *Account) skippedChecks() (all []skippedCheck) {
	for i := range a.Counts {
		c := &a.Counts[i]
		one := skippedCheck{state: obligation.NotShown, runs: c.Missed}
		if c.Missed == 0 && (c.Waived || c.Kind == obligation.Part) {
			one = skippedCheck{state: obligation.NotApplicable, runs: c.NotApplicable}
		}
		if one.runs == 0 || c.Check == "" && c.Kind != obligation.Part {
			continue
		}
		name, step := cmp.Or(c.Check, c.Name), c.Remedy
		if step == "" && one.state == obligation.NotShown {
			topic, _, _ := strings.Cut(name, "/")
			step = "raftsim docs " + topic + " says what it needs"
		}
		one.text = name + ": " + withStep(c.Reason, step)
		if k := slices.IndexFunc(all, func(other skippedCheck) bool { return other.text == one.text }); k >= 0 {
			all[k].runs = min(all[k].runs+one.runs, a.Runs)
		} else {
			all = append(all, one)
		}
	}
	slices.SortStableFunc(all, func(x, y skippedCheck) int { return cmp.Compare(x.text, y.text) })
	return all
}

func withStep(reason, step string) string {
	if step == "" {
		return reason
	}
	return reason + " (" + step + ")"
}

// Checked lists the checks that some run has made.
func (a *Account) Checked() (checked []string) {
	for i := range a.Counts {
		if c := &a.Counts[i]; c.Check != "" && c.Kind != obligation.Probe && c.Shown+c.Failed > 0 {
			checked = lists.AppendNew(checked, c.Check)
		}
	}
	return checked
}

// Summary names the checks that were made and counts the rest. It returns "" if nothing was left out.
func (a *Account) Summary() string {
	skipped := a.skippedChecks()
	if len(skipped) == 0 {
		return ""
	}
	text := "checked: " + cmp.Or(strings.Join(a.Checked(), ", "), "nothing")
	for _, state := range []obligation.State{obligation.NotShown, obligation.NotApplicable} {
		others := slices.DeleteFunc(slices.Clone(skipped), func(c skippedCheck) bool { return c.state != state })
		if len(others) > 0 {
			text += fmt.Sprintf("; %v: %d more", state, len(others))
		}
	}
	return text
}

// Skipped lists the checks that were left out, each with its reason and a step.
func (a *Account) Skipped() (lines []string) {
	for _, c := range a.skippedChecks() {
		if c.runs < a.Runs {
			lines = append(lines, fmt.Sprintf("%v in %d of %d runs: %s", c.state, c.runs, a.Runs, c.text))
		} else {
			lines = append(lines, c.state.String()+": "+c.text)
		}
	}
	return lines
}

func (a *Account) exemptions() (all []*obligation.Count) {
	for i := range a.Counts {
		if c := &a.Counts[i]; c.Kind == obligation.Exemption {
			all = append(all, c)
		}
	}
	slices.SortFunc(all, func(x, y *obligation.Count) int { return cmp.Compare(x.Name, y.Name) })
	return all
}

// Exemptions says in how many runs each premise, gap in the evidence or exemption limited a check, one to a line. It
// returns "" if none did.
func (a *Account) Exemptions() string {
	var lines []string
	caveats := failure.Caveats()
	for _, e := range a.exemptions() {
		runs, effect := fmt.Sprintf("%d of %d runs", e.Runs(), a.Runs), "had a check weakened"
		if a.Runs == 1 {
			runs = "this run"
		}
		if i := slices.IndexFunc(caveats, func(c failure.Caveat) bool { return c.Name == e.Name }); i >= 0 {
			effect = caveats[i].Effect
		}
		lines = append(lines, fmt.Sprintf("%s %s (%s)", runs, effect, e.Name))
	}
	return strings.Join(lines, "\n")
}

// Warnings lists the warnings, each with the number of runs that gave it.
func (a *Account) Warnings() (lines []string) {
	for _, line := range slices.Sorted(maps.Keys(a.Warned)) {
		lines = append(lines, fmt.Sprintf("warning in %d of %d runs: %s", a.Warned[line], a.Runs, line))
	}
	return lines
}

// DescribeUnmet says why a required obligation keeps runs without a failure from passing.
func DescribeUnmet(o *obligation.Obligation) string {
	if o.Kind == obligation.Command || o.Kind == obligation.Campaign {
		return withStep(o.Reason, o.Remedy)
	}
	return "no run has tested " + cmp.Or(o.Check, o.Title("")) + ": " + withStep(o.Reason, o.Remedy)
}

// Runs counts runs by their verdicts. A known failure counts as a pass, and a stopped run as inconclusive.
func Runs(verdicts map[scenarios.Verdict]uint64) (runs obligation.Runs) {
	for _, verdict := range slices.Sorted(maps.Keys(verdicts)) {
		switch n := verdicts[verdict]; verdict {
		case scenarios.Violation:
			runs.Violations = n
		case scenarios.Error:
			runs.Errors = n
		case scenarios.Pass, KnownFailure:
			runs.Passed += n
		default:
			runs.Inconclusive += n
		}
	}
	return runs
}
