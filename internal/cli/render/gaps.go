package render

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// This file prints the obligations that runs have not shown.

// printDetailedGaps prints the gaps of the scenarios and of the checks, and the assertions.
func (t *Table) printDetailedGaps(s console.Streams, gaps triage.Gaps) {
	for _, g := range gaps.In(triage.DetailedView) {
		switch {
		case g.Kind == triage.StateGap, g.Kind == triage.MeasurementGap, // its text has the file
			g.Kind == triage.StepGap && g.Scenario == "":
			s.Sayf("%v\n", g)
		case g.Kind == triage.StepGap && g.Action == "", g.Kind == triage.TestGap && !t.hasLine(g.Scenario):
			s.Sayf("%s: %v\n", g.Scenario, g)
		}
	}
	printLacks(s, gaps)
	printChecks(s, t.Account(), gaps)
	printAssertions(s, &t.Assertions)
}

// hasLine reports whether [Table.printResults] prints the outcome of a test.
func (t *Table) hasLine(name string) bool {
	return t.OnlyCases() || slices.ContainsFunc(t.Rules(), func(r *assess.Row) bool { return r.Name == name })
}

// printLacks prints, for each method that the subject lacks, the actions that needed it.
func printLacks(s console.Streams, gaps triage.Gaps) {
	actions, files := map[string][]string{}, map[string][]string{}
	for _, g := range gaps {
		if g.Action != "" {
			actions[g.Reason] = lists.AppendNew(actions[g.Reason], g.Action)
			files[g.Reason] = lists.AppendNew(files[g.Reason], g.Scenario)
		}
	}
	for _, why := range slices.Sorted(maps.Keys(actions)) {
		slices.Sort(actions[why])
		s.Sayf("%v with %v: %s, in %s that passed: %s (add that method)\n", obligation.NotShown,
			s.Subject, strings.Join(actions[why], ", "), phrase.Count(len(files[why]), "scenario"), why)
	}
}

// PrintGapsOfPart lists the events that a part of the table's runs has not shown, unless [Table.PrintUntold] has them.
func (t *Table) PrintGapsOfPart(s console.Streams, title string, part *triage.Account) {
	listed := map[obligation.Key]bool{}
	all := t.Account().Effects(func(c *obligation.Count) bool {
		listed[c.Key] = true
		return false
	})
	for _, line := range part.Effects(func(c *obligation.Count) bool { return listed[c.Key] }) {
		if !slices.Contains(all, line) {
			s.Sayf("%s: %s\n", title, line)
		}
	}
}

// printRunGaps lists the events that one run has not shown. The actions of a generated scenario share a line.
func printRunGaps(s console.Streams, file scenarios.File, r *scenarios.Result, isGenerated bool) (notDue int) {
	var generated []string
	passed := r.Verdict == scenarios.Pass
	ownPass := passed && r.Property == "" && file.Draw == nil
	for i := range r.Obligations {
		switch o := &r.Obligations[i]; {
		case o.Kind == obligation.Situation && o.State == obligation.NotApplicable && ownPass:
			s.Printf("  %v: %s\n", o.State, o.Describe())
		case o.Kind == obligation.Measurement:
			s.Printf("  measured: %s\n", o.Reason)
		case !o.IsGap() || o.Check != "":
		case r.Verdict == scenarios.Violation && file.Draw != nil && o.Kind == obligation.Effect && o.Line == 0:
			// The user has not chosen this workload, and its gaps do not weaken a failure.
		case o.Kind == obligation.Unused:
			s.Printf("  %v\n", triage.NewGap(triage.StepGap, o.Name, o.Reason, o.Remedy))
		case o.Kind == obligation.Sometimes:
			if passed && userfile.KindOf(file.Path) == userfile.Scenario {
				s.Printf("  %s\n", triage.Unconfirmed(scenarios.Unreached{File: file, State: o.Name}))
			}
		case !passed && o.Reason == scenarios.NotComeTo:
			notDue++
		case o.Kind == obligation.Effect && isGenerated && o.Line > 0:
			generated = append(generated, o.Name)
		case o.Kind == obligation.Effect || o.Kind == obligation.Case || passed && isTest(o.Kind):
			s.Printf("  %v: %s (%s)\n", o.State, o.Describe(), cmp.Or(o.Remedy, "--log shows why"))
		}
	}
	if n := len(generated); n > 0 {
		slices.Sort(generated)
		actions := strings.Join(slices.Compact(generated), ", ")
		s.Printf("  %v: %s without an effect (%s; --log shows why)\n", obligation.NotShown,
			phrase.Count(n, "generated action"), actions)
	}
	return notDue
}

func isTest(k obligation.Kind) bool {
	return k == obligation.Rule || k == obligation.Situation || k == obligation.Activity
}

// PrintUnmet says why runs without a failure are no pass. A command that has ended early says so itself.
func PrintUnmet(s console.Streams, d obligation.Decision) {
	for _, line := range describeUnmet(d) {
		s.Printf("inconclusive: %s\n", line)
	}
}

// PrintUndecided prints that a result is incomplete if one of its runs has a history without a verdict.
func PrintUndecided(s console.Streams, title string, a *triage.Account) {
	if why := a.Undecided(); why != "" {
		s.Printf("incomplete: %s: %s\n", title, why)
	}
}

func describeUnmet(d obligation.Decision) (lines []string) {
	for i := range d.Unmet {
		if o := &d.Unmet[i]; d.Outcome == obligation.Inconclusive && o.Name != obligation.PlannedRuns {
			lines = append(lines, triage.DescribeUnmet(o))
		}
	}
	return lines
}

// printChecks names the checks that were made if others were left out, and prints the warnings and exemptions.
func printChecks(s console.Streams, a *triage.Account, gaps triage.Gaps) {
	if line := a.MachineSummary(); line != "" {
		s.Printf("%s\n", line)
	}
	switch summary := a.Summary(); {
	case summary == "":
	case s.ListsUnchecked():
		s.Printf("%s\n%s\n", console.WrapLines(summary),
			phrase.Indented(strings.Join(gaps.Of(triage.CheckGap).Lines(), "\n")))
	case s.Unchecked != nil:
		s.Printf("%s\n", console.WrapLines(summary+" (--unchecked lists them)"))
	default:
		s.Printf("%s\n", console.WrapLines(summary))
	}
	for _, line := range slices.Concat(a.VariantLines(), a.Warnings(), gaps.Of(triage.ExemptionGap).Lines()) {
		s.Printf("%s\n", line)
	}
}
