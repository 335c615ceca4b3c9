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
	"raftsim/internal/model/obligation"
)

// Report prints the results, and returns the command's outcome. skipped lists the scenarios that did not apply, by
// reason.
func (r *Runner) Report(skipped map[string][]string) error {
	ctx, t, f := r.ctx, r.table, r.f
	unstarted := slices.ContainsFunc(t.Rows, func(row *assess.Row) bool { return row.Runs == 0 && row.Skipped == "" })
	interrupted := ctx.Err() != nil && (r.campaign.Summary.Interrupted || unstarted)
	if leading := t.Leading(); leading != nil && t.OnlyCases() {
		r.leadWith(leading.Example)
	}
	if !f.JSON {
		r.failed.findReplaced(ctx, r.s, r.options, r.files())
	}
	decision := r.decide(interrupted)
	r.remember(interrupted, decision)
	r.failed.brief = r.campaign.Default && !f.Details && len(t.Rules()) > 0
	r.failed.listSeeds, r.failed.remembered = !r.failed.brief, t.remembered
	out := r.s.ForReport(f.JSON)
	lists := f.Details || f.Coverage || r.s.ListsUnchecked()
	if r.campaign.Default && !f.JSON && !lists {
		out.Brevity = r.fitToScreen(out, interrupted, decision)
	}
	r.print(out, interrupted, decision)
	if f.JUnit != "" {
		suite := t.junit(r.s, f.Mutant, r.campaign.Summary.Unreached)
		suite.addSkipped(skipped)
		if interrupted {
			suite.addUnfinished(r.progress.Took(true))
		} else if unmet := describeUnmet(decision); len(unmet) > 0 {
			suite.addUnfinished(strings.Join(unmet, "; "))
		}
		r.unwritten = errors.Join(r.unwritten, suite.write(f.JUnit))
	}
	return cmp.Or(r.unwritten, console.End(console.ExitOf(decision)))
}

// decide returns the outcome of the command.
func (r *Runner) decide(interrupted bool) obligation.Decision {
	var more obligation.Plan
	if r.campaign.Summary.Runs > 0 { // otherwise the outcome is that nothing ran
		more.Add(obligation.Completed(obligation.Command, !interrupted))
	}
	for _, u := range r.campaign.Summary.Unreached {
		more.Add(assess.StateObligation(u))
	}
	return r.table.Decide(more...)
}

// fitToScreen returns the least brevity with which the report fits, or else the greatest.
func (r *Runner) fitToScreen(out console.Streams, interrupted bool, d obligation.Decision) console.Brevity {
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
		r.print(out, interrupted, d)
		if console.RowsOf(draft.String()) <= limit {
			break
		}
	}
	return out.Brevity
}

func (r *Runner) print(out console.Streams, interrupted bool, d obligation.Decision) {
	f, t, sum, took := r.f, r.table, r.campaign.Summary, r.progress.Took(interrupted)
	if !f.JSON {
		r.failed.Print(out)
		t.printResults(out)
	}
	t.PrintUntold(out)
	if !t.AnyFailed() && !interrupted {
		printOmissions(out, r.assessment)
	}
	hasRules := len(t.Rules()) > 0
	if !hasRules {
		totals := maps.Clone(t.Totals())
		totals[unreachedState] = uint64(len(sum.Unreached))
		printOutcome(out, took, t.Virtual(), totals, sum.Interrupted || len(d.Unmet) > 0)
	}
	PrintUnmet(out, d)
	if f.Coverage {
		printCoverage(out, &sum, &t.visible)
	} else if sum.Runs > 0 && !hasRules {
		out.Printf("%s; --coverage gives details\n", whatWentWrong(sum.Faults))
	}
	if t.OnlyCases() && !f.JSON && !interrupted {
		t.printNextSteps(out, f.Mutant)
	}
	for _, u := range sum.Unreached {
		out.Sayf("%s: %s\n", u.File.Path, triage.Unreached(u))
	}
	if hasRules {
		t.printRulesSummary(out, took, console.ExitOf(d))
	}
}
