package render

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/scenarios"
)

// Report prints the results, and returns the command's outcome. skipped lists the scenarios that did not apply, by
// reason.
func (r *Runner) Report(skipped map[string][]string) error {
	ctx, t, f := r.ctx, r.table, r.f
	unstarted := slices.ContainsFunc(t.Rows, func(row *assess.Row) bool { return row.Runs == 0 && row.Skipped == "" })
	interrupted := ctx.Err() != nil && (r.campaign.Summary.Interrupted || unstarted)
	if !f.JSON {
		r.failed.brief = r.campaign.Default && !f.Details && len(t.Rules()) > 0
		r.failed.listSeeds = !r.failed.brief
		r.failed.findReplaced(ctx, r.s, r.options, r.files())
	}
	untested := ""
	if console.CodeFor(t.Verdicts) == console.ExitPass {
		untested = t.WhyInconclusive()
	}
	out := r.s.ForReport(f.JSON)
	lists := f.Details || f.Coverage || r.s.ListsUnchecked()
	if r.campaign.Default && !f.JSON && !lists {
		out.Brevity = r.fitToScreen(out, interrupted, untested)
	}
	outcome := r.print(out, interrupted, untested)
	if f.JUnit != "" {
		suite := t.junit(r.s, f.Mutant, r.campaign.Summary.Unreached)
		suite.addSkipped(skipped)
		if interrupted {
			suite.addUnfinished(r.progress.Took(true))
		} else if untested != "" {
			suite.addUnfinished(untested)
		}
		r.unwritten = errors.Join(r.unwritten, suite.write(f.JUnit))
	}
	return cmp.Or(r.unwritten, console.End(outcome))
}

// fitToScreen returns the least brevity with which the report fits, or else the greatest.
func (r *Runner) fitToScreen(out console.Streams, interrupted bool, untested string) console.Brevity {
	limit := console.ScreenLines
	if len(r.failed.Groups) == 0 {
		limit = min(limit, console.PassLines+len(r.table.stageLines(0)))
	}
	for out.Brevity = console.MergePasses; out.Brevity < console.MergeFailures; out.Brevity++ {
		if out.Brevity == console.MergeIncomplete { // only a full screen justifies leaving warnings out
			limit = console.ScreenLines
		}
		var draft bytes.Buffer
		out.Out, out.Err = &draft, &draft
		_ = r.print(out, interrupted, untested) // only the length of the draft matters
		if console.RowsOf(draft.String()) <= limit {
			break
		}
	}
	return out.Brevity
}

// print prints the report. It returns the exit code. untested is the reason why runs without a failure are no pass,
// or "".
func (r *Runner) print(out console.Streams, interrupted bool, untested string) console.Exit {
	f, t, sum, took := r.f, r.table, r.campaign.Summary, r.progress.Took(interrupted)
	if !f.JSON {
		r.failed.Print(out)
		t.printResults(out)
	}
	t.PrintUntold(out)
	if console.CodeFor(t.Verdicts) == console.ExitPass && !interrupted {
		printOmissions(out, r.assessment)
	}
	hasRules := len(t.Rules()) > 0
	if !hasRules {
		totals := maps.Clone(t.Totals())
		totals[unreachedState] = uint64(len(sum.Unreached))
		printOutcome(out, took, t.Virtual(), totals, sum.Interrupted)
	}
	if untested != "" && (!hasRules || !strings.Contains(t.RulesSummary(), untested)) {
		out.Printf("inconclusive: %s\n", untested)
	}
	if f.Coverage {
		printCoverage(out, &sum, &t.visible)
	} else if sum.Runs > 0 && !hasRules {
		out.Printf("%s; --coverage gives details\n", whatWentWrong(sum.Faults))
	}
	if t.OnlyCases() && !f.JSON && !interrupted {
		t.printNextSteps(out, f.Mutant)
	}
	code := console.Exit(console.CodeOf(conclude(out, sum, interrupted || untested != "")))
	if hasRules {
		t.printRulesSummary(out, took, code)
	}
	return code
}

// conclude reports unreached states and picks the exit code. An incomplete sweep, which was interrupted or tested none
// of its cases, cannot pass: without a failure, it is inconclusive.
func conclude(s console.Streams, sum scenarios.Summary, incomplete bool) error {
	code := console.CodeFor(sum.Verdicts)
	if incomplete && code == console.ExitPass {
		code = console.ExitInconclusive
	}
	for _, u := range sum.Unreached {
		s.Sayf("%s: %s\n", u.File.Path, triage.Unreached(u))
		code = console.ExitViolation
	}
	return console.End(code)
}
