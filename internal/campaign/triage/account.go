package triage

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/engine/availability"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// KnownFailure replaces the verdict of a run whose failures are all known. It does not affect the exit code.
const KnownFailure scenarios.Verdict = "known"

// Account is what the runs of one scenario or campaign have shown. Every command and go test describes its gaps with
// one, and a results file stores it.
type Account struct {
	obligation.Tally
	// Idle has the timeline entries that had no effect in the runs that did not pass. Tally leaves those out.
	Idle obligation.Tally `json:"idle,omitzero"`
	// Generated is set if each run has another scenario, so that the runs share no timeline entries.
	Generated bool `json:"generated,omitempty"`
	// BuiltIn is set for a built-in scenario, whose seeds suffice for steps that rarely have an effect.
	BuiltIn bool `json:"-"`
	// Variant is that of the runs' results.
	Variant string `json:"variant,omitempty"`
	// Counters holds the total of each of the variant's counters.
	Counters map[string]uint64 `json:"counters,omitempty"`
	// Endings has the checks that a failure has ended in some run.
	Endings map[string]Ending `json:"endings,omitempty"`
	// Warned counts the runs by warning.
	Warned map[string]uint64 `json:"warnings,omitempty"`
	// Machine sums up the tests of a user's state machine.
	Machine verdict.MachineCounts `json:"machine,omitzero"`
	// Deviations holds the warnings about the subject's Raft, which have a code.
	Deviations []Warning `json:"deviations,omitempty"`
	// Availability is empty unless the runs are of a written scenario, or variations of one.
	Availability availability.Summary `json:"availability,omitzero"`
	// Harm is nil unless the runs are a campaign of timeout schedules.
	Harm *Harm `json:"harm,omitempty"`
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
	a.Variant = cmp.Or(a.Variant, r.Variant)
	for _, c := range r.Counters {
		addTo(&a.Counters, c.Name, c.Value)
	}
	a.addMachine(r.Machine)
	a.addAvailability(r, plan)
	passed := r.Verdict == scenarios.Pass || r.Verdict == KnownFailure
	a.addEndings(plan, passed)
	a.Tally.Add(plan, r.Seed, passed)
	if !passed && !a.Generated && !a.BuiltIn {
		a.addIdle(r, plan)
	}
	a.AddNotices(r.Warnings)
}

// AddNotices counts the [scenarios.Result].Warnings of one run.
func (a *Account) AddNotices(warnings []string) {
	for i, line := range warnings {
		if !slices.Contains(warnings[:i], line) {
			addTo(&a.Warned, line, 1)
		}
	}
}

func addTo(totals *map[string]uint64, key string, n uint64) {
	if *totals == nil {
		*totals = map[string]uint64{}
	}
	(*totals)[key] += n
}

// Merge adds the runs of another account.
func (a *Account) Merge(other *Account) {
	a.Variant = cmp.Or(a.Variant, other.Variant)
	for _, name := range slices.Sorted(maps.Keys(other.Counters)) {
		addTo(&a.Counters, name, other.Counters[name])
	}
	a.addMachine(other.Machine)
	a.Availability.Merge(&other.Availability)
	a.Tally.Merge(&other.Tally)
	a.Idle.Merge(&other.Idle)
	a.Generated = a.Generated || other.Generated
	for _, line := range slices.Sorted(maps.Keys(other.Warned)) {
		addTo(&a.Warned, line, other.Warned[line])
	}
	for _, check := range slices.Sorted(maps.Keys(other.Endings)) {
		a.addEnding(check, other.Endings[check])
	}
	for _, w := range other.Deviations {
		a.addWarning(w)
	}
	if other.Harm != nil {
		a.Harm = cmp.Or(a.Harm, &Harm{})
		a.Harm.merge(other.Harm)
	}
}

// isCheck reports whether an obligation is a check or a part of one.
func isCheck(c *obligation.Count) bool { return c.Check != "" || c.Kind == obligation.Part }

// CheckGaps lists the checks, and the parts of checks, that some runs have left out.
func (a *Account) CheckGaps() (all Gaps) {
	checked := a.Checked()
	// absent holds the checks that no run has made. A part exists only in the runs that leave it out.
	absent := map[string]bool{}
	for i := range a.Counts {
		c := &a.Counts[i]
		g := NewGap(CheckGap, cmp.Or(c.Check, c.Name), c.Reason, c.Remedy)
		g.Missed = c.Missed
		if c.Missed == 0 && (c.Waived || c.Kind == obligation.Part) {
			g.State, g.Missed, g.HiddenBy = obligation.NotApplicable, c.NotApplicable, RuledOut
		}
		if c.Name == "promises/built-in" { // only the built-in Raft makes these guarantees
			g.HiddenBy = RuledOut
		}
		if g.Missed == 0 || !isCheck(c) {
			continue
		}
		if c.Check != "" && c.Shown+c.Failed == 0 && !slices.Contains(checked, c.Check) {
			absent[g.Name] = true
		}
		if g.Remedy == "" && g.State == obligation.NotShown {
			topic, _, _ := strings.Cut(g.Name, "/")
			g.Remedy = "raftsim docs " + topic + " says what it needs"
		}
		k := slices.IndexFunc(all, func(other Gap) bool { return other.Brief == g.Brief && other.State == g.State })
		if k >= 0 {
			all[k].Missed = min(all[k].Missed+g.Missed, a.Runs)
		} else {
			all = append(all, g)
		}
	}
	for i, g := range all {
		g.HiddenBy = cmp.Or(g.HiddenBy, MostlyChecked.If(2*g.Missed <= a.Runs && !absent[g.Name] && !a.ended(g.Name)))
		all[i] = g.counted(g.Missed, a.Runs)
		if absent[g.Name] { // a count would suggest that the other runs have made the check
			all[i].Brief = g.Brief
		}
	}
	slices.SortStableFunc(all, func(x, y Gap) int {
		return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.Reason, y.Reason))
	})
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

// VariantLines names the subject's declaration, if it has one, and gives the totals of its counters.
func (a *Account) VariantLines() (lines []string) {
	if a.Variant != "" {
		lines = append(lines, "variant: "+a.Variant)
	}
	if len(a.Counters) > 0 {
		lines = append(lines, "counters: "+a.CounterTotals())
	}
	return lines
}

// CounterTotals lists the variant's counters with their totals.
func (a *Account) CounterTotals() string {
	var totals []string
	for _, name := range slices.Sorted(maps.Keys(a.Counters)) {
		totals = append(totals, name+" "+phrase.Grouped(a.Counters[name]))
	}
	return strings.Join(totals, ", ")
}

// CounterGaps lists the counters that stayed 0, so that the runs do not show that their feature works.
func (a *Account) CounterGaps() (all Gaps) {
	for _, name := range slices.Sorted(maps.Keys(a.Counters)) {
		if a.Counters[name] == 0 {
			all = append(all, NewGap(StepGap, "counter "+name, "it stayed 0", "run a scenario that uses its feature"))
		}
	}
	return all
}

// Summary names the checks that were made and counts the rest. It returns "" if nothing was left out.
func (a *Account) Summary() string {
	skipped := a.CheckGaps()
	if len(skipped) == 0 {
		return ""
	}
	text := "checked: " + cmp.Or(strings.Join(a.Completed(), ", "), "nothing")
	for _, state := range []obligation.State{obligation.NotShown, obligation.NotApplicable} {
		others := skipped.Where(func(g Gap) bool { return g.State == state })
		if len(others) > 0 {
			text += fmt.Sprintf("; %v: %d more", state, len(others))
		}
	}
	return text
}

// ExemptionGaps lists every premise, lack of evidence and guess that has limited a check, by name.
func (a *Account) ExemptionGaps() (all Gaps) {
	caveats := failure.Caveats()
	for _, c := range a.Counts {
		if c.Kind != obligation.Exemption {
			continue
		}
		reason := "had a check weakened" // another release has saved the name
		if i := slices.IndexFunc(caveats, func(known failure.Caveat) bool { return known.Name == c.Name }); i >= 0 {
			reason = caveats[i].Effect
		}
		g := NewGap(ExemptionGap, c.Name, reason, c.Remedy).counted(c.Runs(), a.Runs)
		g.HiddenBy = Requested.If(failure.Requested(c.Name))
		all = append(all, g)
	}
	slices.SortFunc(all, func(x, y Gap) int { return cmp.Compare(x.Name, y.Name) })
	return all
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
	if o.Kind == obligation.Goal {
		return o.Name + ": " + withStep(o.Reason, o.Remedy)
	}
	if o.Kind == obligation.Step {
		return "no run has carried out " + o.Title("") + ": " + withStep(o.Reason, o.Remedy)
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
