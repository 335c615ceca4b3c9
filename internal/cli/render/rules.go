package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// printRulesSummary prints the last line of a run with rules.
func (t *Table) printRulesSummary(s console.Streams, took string, outcome obligation.Outcome) {
	word, color := "pass", console.Green
	switch {
	case outcome == obligation.Violation:
		word, color = assess.Failed, console.Red
	case outcome == obligation.Error:
		word, color = "error", console.Red
	case outcome != obligation.Pass:
		word, color = "inconclusive", console.Yellow
	case len(t.UntestedAreas()) > 0 || t.unread != nil:
		word, color = "incomplete", console.Yellow
	}
	if failed := t.Verdicts[scenarios.Violation]; failed > 0 {
		took += fmt.Sprintf(", %d failed", failed)
	}
	summary := t.RulesSummary()
	if outcome == obligation.Violation {
		summary = t.OtherFailures() + summary
	}
	if t.unread != nil {
		summary = assess.NoReads + "; " + summary
	}
	skipped := t.SkippedStages()
	if s.Brevity > 0 && len(skipped) > 1 { // the table names them
		skipped = []string{phrase.Count(len(skipped), "stage")}
	}
	if rest := append(t.UntestedAreas(), skipped...); len(rest) > 0 {
		whole := fmt.Sprintf("%s; also %v: %s", summary, obligation.NotShown, strings.Join(rest, ", "))
		// The table says so too, and a failure claims no coverage.
		if s.Brevity == 0 || outcome != obligation.Violation || console.ColumnsOf(word+": "+whole) <= console.ScreenColumns {
			summary = whole
		}
	}
	if t.Skips(assess.FaultFreeFailed) {
		summary = assess.FaultFreeFailed.String() + ", so nothing else was tested"
	}
	if t.Skips(assess.FailedAgain) {
		summary = "a run of the last result fails again, so nothing else was tested"
	}
	format := "\n%s: %s (%s)\n"
	if s.Brevity > 0 && console.ColumnsOf(word+": "+summary+" ("+took+")") > console.ScreenColumns {
		format = "\n%[3]s\n%[1]s: %[2]s\n"
	}
	s.Brevity = 0 // the verdict stays on the last line
	s.Printf(format, s.Paint(color, word), summary, took)
}

// ruleSteps gives a step for each rule and activity that is not shown, unless it is among the steps already.
func (t *Table) ruleSteps(s console.Streams, m *mutant.Flag, steps [][2]string) (more [][2]string) {
	var unexplained *assess.Row
	for _, r := range t.Rows {
		l := r.Line()
		if !r.IsRule() && !r.IsActivity() || !l.Incomplete() || l.State != obligation.NotShown {
			continue
		}
		step := t.stepFor(s, m, r, l)
		listed := slices.ContainsFunc(slices.Concat(steps, more), func(other [2]string) bool { return other[1] == step })
		if step == "" && l.Outcome != rule.NotCheckable { // the log of a test that cannot run shows nothing
			unexplained = cmp.Or(unexplained, r)
		} else if step != "" && !listed {
			more = append(more, [2]string{"test more", step})
		}
	}
	if r := unexplained; r != nil && t.Verdicts[scenarios.Violation] == 0 {
		replay := m.With(cmdline.Command{Verb: "replay", Scenario: r.File.Path, Seeds: cmdline.Seed(1)}.With("--log"))
		more = append(more, [2]string{"look into a gap", s.ForUser(replay)})
	}
	return more
}

// stepFor returns a change or a command that could complete a row's test, or "".
func (t *Table) stepFor(s console.Streams, m *mutant.Flag, r *assess.Row, l assess.Line) string {
	switch failed := r.Example; {
	case l.Outcome == rule.NotProvoked && failed != nil && failed.Verdict == scenarios.Violation:
		return "fix the failure that ended these runs, or accept it with --known so that they continue"
	case l.Remedy != "":
		return s.InProse(l.Remedy)
	case r.IsRule() && r.NeedsMoreSeeds() && t.Verdicts[scenarios.Violation] == 0:
		return s.ForUser(m.With(cmdline.Command{Verb: "run", Scenario: cases.RuleGroup, Seeds: cmdline.FirstSeeds(10)}))
	}
	return ""
}
