package commands

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
)

// report prints the results, and returns the command's outcome.
func (r *runner) report(ctx context.Context, skipped skippedScenarios) error {
	t, f := r.table, r.f
	unstarted := slices.ContainsFunc(t.Rows, func(row *assess.Row) bool { return row.Runs == 0 && row.Skipped == "" })
	interrupted := ctx.Err() != nil && (r.campaign.Summary.Interrupted || unstarted)
	if !f.json {
		r.failed.brief = f.byDefault && !f.details && len(t.Rules()) > 0
		r.failed.listSeeds = !r.failed.brief
		r.failed.findReplaced(ctx, r.s, f.options, r.files())
	}
	untested := ""
	if CodeFor(t.Verdicts) == ExitPass {
		untested = t.WhyInconclusive()
	}
	out := r.s.ForReport(f.json)
	lists := f.details || f.coverage || r.s.listUnchecked != nil && *r.s.listUnchecked
	if f.byDefault && !f.json && !lists {
		out.brevity = r.fitToScreen(out, interrupted, untested)
	}
	outcome := r.print(out, interrupted, untested)
	if f.junit.Given {
		suite := t.junit(r.s, &f.mutant, r.campaign.Summary.Unreached)
		suite.addSkipped(skipped)
		if interrupted {
			suite.addUnfinished(r.progress.took(true))
		} else if untested != "" {
			suite.addUnfinished(untested)
		}
		r.unwritten = errors.Join(r.unwritten, suite.write(f.junit.Value))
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
	if !f.json {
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
	if f.coverage {
		printCoverage(out, &sum, &t.visible)
	} else if sum.Runs > 0 && !hasRules {
		out.Printf("%s; --coverage gives details\n", whatWentWrong(sum.Faults))
	}
	if t.OnlyCases() && !f.json && !interrupted {
		t.printNextSteps(out, &f.mutant)
	}
	code := Exit(CodeOf(conclude(out, sum, interrupted || untested != "")))
	if hasRules {
		t.printRulesSummary(out, took, code)
	}
	return code
}
