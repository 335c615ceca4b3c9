package render

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// printRulesSummary prints the last line of a run with rules.
func (t *Table) printRulesSummary(s console.Streams, took string, code console.Exit) {
	word, color := "pass", console.Green
	switch {
	case code == console.ExitViolation:
		word, color = assess.Failed, console.Red
	case t.Verdicts[scenarios.Error] > 0:
		word, color = "error", console.Red
	case code != console.ExitPass:
		word, color = "inconclusive", console.Yellow
	case len(t.UntestedAreas()) > 0:
		word, color = "incomplete", console.Yellow
	}
	if failed := t.Verdicts[scenarios.Violation]; failed > 0 {
		took += fmt.Sprintf(", %d failed", failed)
	}
	summary := t.RulesSummary()
	if t.Skips(assess.FaultFreeFailed) {
		summary = assess.FaultFreeFailed.String() + ", so nothing else was tested"
	} else if code == console.ExitViolation {
		summary = t.OtherFailures() + summary
	}
	if skipped := t.SkippedStages(); s.Brevity > 0 && len(skipped) > 1 { // the table names them
		summary = strings.Replace(summary, strings.Join(skipped, ", "), phrase.Count(len(skipped), "stage"), 1)
	}
	if s.Brevity > 0 && code == console.ExitViolation && console.ColumnsOf(word+": "+summary) > console.ScreenColumns {
		summary, _, _ = strings.Cut(summary, "; not run: ") // the table says so, and a failure claims no coverage
	}
	format := "\n%s: %s (%s)\n"
	if s.Brevity > 0 && console.ColumnsOf(word+": "+summary+" ("+took+")") > console.ScreenColumns {
		format = "\n%[3]s\n%[1]s: %[2]s\n"
	}
	s.Brevity = 0 // the verdict stays on the last line
	s.Printf(format, s.Paint(color, word), summary, took)
}

// ruleSteps says how to test the rules that were not tested, once for each remedy that is not among the steps yet.
func (t *Table) ruleSteps(s console.Streams, m *mutant.Flag, steps [][2]string) (more [][2]string) {
	for _, r := range t.Rules() {
		l := r.Line()
		step := s.InProse(l.Remedy)
		if l.Outcome == rule.NotProvoked && step == "" && r.NeedsMoreSeeds() && t.Verdicts[scenarios.Violation] == 0 {
			step = s.ForUser(m.With(cmdline.Command{Verb: "run", Scenario: cases.RuleGroup, Seeds: cmdline.FirstSeeds(10)}))
		}
		failed := r.Example
		if l.Outcome == rule.NotProvoked && failed != nil && failed.Verdict == scenarios.Violation {
			step = "fix the failure that ended these runs, or accept it with --known so that they continue"
		}
		listed := slices.ContainsFunc(slices.Concat(steps, more), func(other [2]string) bool { return other[1] == step })
		if l.Incomplete() && step != "" && !listed {
			more = append(more, [2]string{"test more rules", step})
		}
	}
	return more
}
