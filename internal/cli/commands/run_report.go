package commands

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/scenarios"
)

// report prints the results, and returns the command's outcome. skipped lists the scenarios that did not apply, by
// reason.
func (r *runner) report(skipped map[string][]string) error {
	ctx, t, f := r.ctx, r.table, r.f
	unstarted := slices.ContainsFunc(t.Rows, func(row *assess.Row) bool { return row.Runs == 0 && row.Skipped == "" })
	interrupted := ctx.Err() != nil && (r.campaign.Summary.Interrupted || unstarted)
	if !f.JSON {
		r.failed.brief = r.campaign.Default && !f.Details && len(t.Rules()) > 0
		r.failed.listSeeds = !r.failed.brief
		r.failed.findReplaced(ctx, r.s, r.options, r.files())
	}
	untested := ""
	if CodeFor(t.Verdicts) == ExitPass {
		untested = t.WhyInconclusive()
	}
	out := r.s.ForReport(f.JSON)
	lists := f.Details || f.Coverage || r.s.ListsUnchecked()
	if r.campaign.Default && !f.JSON && !lists {
		out.brevity = r.fitToScreen(out, interrupted, untested)
	}
	outcome := r.print(out, interrupted, untested)
	if f.JUnit != "" {
		suite := t.junit(r.s, f.Mutant, r.campaign.Summary.Unreached)
		suite.addSkipped(skipped)
		if interrupted {
			suite.addUnfinished(r.progress.took(true))
		} else if untested != "" {
			suite.addUnfinished(untested)
		}
		r.unwritten = errors.Join(r.unwritten, suite.write(f.JUnit))
	}
	return cmp.Or(r.unwritten, End(outcome))
}

// fitToScreen returns the least brevity with which the report fits, or else the greatest.
func (r *runner) fitToScreen(out Streams, interrupted bool, untested string) brevity {
	limit := screenLines
	if len(r.failed.Groups) == 0 {
		limit = min(limit, passLines+len(r.table.stageLines(0)))
	}
	for out.brevity = mergePasses; out.brevity < mergeFailures; out.brevity++ {
		if out.brevity == mergeIncomplete { // only a full screen justifies leaving warnings out
			limit = screenLines
		}
		var draft bytes.Buffer
		out.Out, out.Err = &draft, &draft
		_ = r.print(out, interrupted, untested) // only the length of the draft matters
		if rowsOf(draft.String()) <= limit {
			break
		}
	}
	return out.brevity
}

// print prints the report. It returns the exit code. untested is the reason why runs without a failure are no pass,
// or "".
func (r *runner) print(out Streams, interrupted bool, untested string) Exit {
	f, t, sum, took := r.f, r.table, r.campaign.Summary, r.progress.took(interrupted)
	if !f.JSON {
		r.failed.print(out)
		t.printResults(out)
	}
	t.PrintUntold(out)
	if CodeFor(t.Verdicts) == ExitPass && !interrupted {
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
	code := Exit(CodeOf(conclude(out, sum, interrupted || untested != "")))
	if hasRules {
		t.printRulesSummary(out, took, code)
	}
	return code
}

// conclude reports unreached states and picks the exit code. An incomplete sweep, which was interrupted or tested none
// of its cases, cannot pass: without a failure, it is inconclusive.
func conclude(s Streams, sum scenarios.Summary, incomplete bool) error {
	code := CodeFor(sum.Verdicts)
	if incomplete && code == ExitPass {
		code = ExitInconclusive
	}
	for _, u := range sum.Unreached {
		s.Sayf("%s: %s\n", u.File.Path, triage.Unreached(u))
		code = ExitViolation
	}
	return End(code)
}
