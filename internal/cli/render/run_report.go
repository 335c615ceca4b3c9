package render

import (
	"bytes"
	"cmp"
	"errors"
	"maps"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/obligation"
)

// Report prints the results, and returns the command's outcome. skipped lists the scenarios that did not apply, by
// reason.
func (r *Runner) Report(skipped map[string][]string) error {
	ctx, t, f := r.ctx, r.table, r.f
	interrupted := r.campaign.Interrupted()
	if leading := t.Leading(); leading != nil && t.OnlyCases() {
		r.leadWith(leading.Example)
	}
	if !f.JSON {
		r.failed.findReplaced(ctx, r.s, r.options, t.Files())
	}
	if r.campaign.Default && !t.AnyFailed() {
		t.unread = t.UncheckedReads()
	}
	decision := r.campaign.Decide()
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
		suite := t.junit(r.s, f.Mutant)
		suite.addSkipped(skipped)
		if interrupted {
			suite.addUnfinished(r.progress.Took(true))
		}
		suite.conclude(decision)
		r.unwritten = errors.Join(r.unwritten, suite.write(f.JUnit))
	}
	return cmp.Or(r.unwritten, console.End(console.ExitOf(decision)))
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
		totals[unreachedState] = uint64(len(t.Unreached()))
		printOutcome(out, took, t.Virtual(), totals, d.Outcome)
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
	for _, u := range t.Unreached() {
		out.Sayf("%s: %s\n", u.File.Path, triage.Unreached(u))
	}
	if hasRules {
		t.printRulesSummary(out, took, d.Outcome)
	}
}
