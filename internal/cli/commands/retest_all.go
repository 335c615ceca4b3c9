package commands

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/campaign/recall"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/cli/render"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// retester builds the request of one `raftsim retest`, and prints its answers.
type retester struct {
	s console.Streams
	f *retestFlags
	o retest.Options
	// findings are to be retested. Those that are Closed are only repeated, and get an answer only if they fail.
	findings []retest.Finding
	progress *console.Progress

	results []retest.Result
	// kept counts the regression tests that were written, and notKept the findings for which that has failed.
	kept, notKept uint64
	// updates record the answers in the last result, and add the new findings, which are also in found.
	updates []func(*recall.Result)
	found   []*retest.Finding
}

func retestAll(ctx context.Context, s console.Streams, paths []string, f *retestFlags) error {
	known, err := triage.LoadKnown(f.known.Value)
	if err != nil {
		return err
	}
	r := &retester{s: s, f: f, o: retest.Options{
		Run: f.options, Workers: f.workers.Value, Limit: uint64(f.runs.Value), Known: known, Keep: f.keep.Given,
	}}
	r.o.Run.Mutant = mutant.Built
	if len(paths) == 0 {
		err = r.loadLast()
	} else {
		r.findings, r.o.Others, err = f.load(ctx, s, paths, known)
	}
	if err != nil {
		return err
	}
	if len(r.findings) == 0 {
		s.Sayf("there is nothing to retest: no saved violation%s\n", f.selection())
	} else if err := r.run(ctx); err != nil {
		return err
	}
	d := retest.Decide(r.results, r.notKept, r.remember(),
		obligation.Completed(obligation.Command, ctx.Err() == nil))
	if err := render.Overrule(ctx, s.ForReport(f.json), d, known); err != nil {
		return err
	}
	r.printTotals(ctx, d)
	render.Measure(ctx, s, r.found, r.o.Run)
	return console.End(console.ExitOf(d))
}

// loadLast selects the findings of the last result. An earlier answer was that of an earlier build, so none is skipped.
func (r *retester) loadLast() error {
	s, f := r.s, r.f
	if f.seed.Given || f.situations != "" {
		return errors.New("--seed and --situations describe the failure of a scenario; name it, or remove them")
	}
	last, loader := load.Memory(s).Load(), load.Saved(s, r.o.Known)
	for _, line := range last.Report.Unretestable {
		s.Sayf(retest.NotRetested, line)
	}
	if len(last.Findings) == 0 {
		return load.ErrNoFailure
	}
	for _, stored := range last.Findings {
		finding := loader.Remembered(stored)
		finding.Rate = cmp.Or(f.failed.Value, finding.Rate)
		r.o.Others = append(r.o.Others, finding)
		if finding.Select(f.failure) != nil && r.o.Known.Match(finding.Runs[0].Symptom) == nil {
			r.findings = append(r.findings, finding)
		}
	}
	anyOpen := slices.ContainsFunc(r.findings, func(finding retest.Finding) bool { return !finding.Closed })
	for i := range r.findings {
		finding := &r.findings[i]
		finding.Closed = finding.Closed && anyOpen && !f.keep.Given && f.failure == ""
		if finding.Closed {
			finding.OnlyRepeat()
		}
	}
	r.o.First = true
	return nil
}

func (r *retester) costly() bool { return r.s.Subject.Capabilities().Has(capability.Costly) }

func (r *retester) run(ctx context.Context) error {
	var batch retest.Batch
	r.o.Each = func(finding *retest.Finding) {
		r.progress.SetTotal(batch.Planned())
		r.progress.Step(retestName(finding), false)
	}
	batch = retest.NewBatch(r.findings, r.o)
	if r.costly() {
		r.s.Sayf("retesting %s, which takes about %s if none recurs\n",
			phrase.Count(len(batch), "failure"), phrase.Count(batch.Planned(), "run"))
	}
	r.progress = console.NewProgress(r.s, batch.Planned())
	defer r.progress.Stop()
	for i, result := range batch.Answers(ctx) {
		if r.findings[i].Closed && result.Outcome != retest.StillFails && result.Failed == nil && result.Outdated == "" {
			continue
		}
		if err := r.answer(ctx, &r.findings[i], batch[i], &result); err != nil {
			return err
		}
	}
	r.progress.SetTotal(batch.Planned())
	return nil
}

// answer prints a result, after writing its regression tests.
func (r *retester) answer(ctx context.Context, f *retest.Finding, x *retest.Test, result *retest.Result) (err error) {
	r.results = append(r.results, *result)
	var kept []string
	var notKept error
	if result.Outcome == retest.Gone && r.f.keep.Given {
		kept, notKept = x.Keep(ctx, r.f.keep.Value)
		r.kept += uint64(len(kept))
	}
	r.progress.Aside(func() {
		err = r.f.print(r.s, r.title(f), f, result, kept)
		if notKept != nil {
			r.s.Sayf("raftsim: cannot keep %s: %v\n", retestName(f), notKept)
			r.notKept++
		}
	})
	if f.Runs != nil {
		r.note(f, result, len(kept) > 0 && notKept == nil)
	}
	return err
}

// title names a failure in its answer, with its scenario if another failure has the same name.
func (r *retester) title(f *retest.Finding) string {
	name := retestName(f)
	for i := range r.findings {
		if other := &r.findings[i]; other != f && retestName(other) == name {
			return name + " of " + f.Examples[0].File.Path
		}
	}
	return name
}

// note prepares the update of the last result for an answer. Another failure becomes a finding. So does the same
// failure in a further scenario, which may have a second bug and needs its own proof of a fix.
func (r *retester) note(f *retest.Finding, result *retest.Result, kept bool) {
	var found []*retest.Finding
	if failed := result.Failed; failed != nil && failed.Verdict == scenarios.Violation {
		repeated := func(e retest.Example) bool { return e.Once && e.File.Path == failed.File }
		if result.Outcome != retest.StillFails || slices.ContainsFunc(f.Examples[1:], repeated) {
			run := retest.RunOf(failed, result.File, r.s.Subject)
			run.SaveBase(r.s.Subject)
			found = append(found, &retest.Finding{Runs: []retest.FailedRun{run}, Build: load.Build(r.s)})
			r.found = append(r.found, found...)
		}
	}
	r.updates = append(r.updates, func(last *recall.Result) {
		if stored := last.Find(f); stored != nil {
			stored.Note(result, kept, r.s.Subject)
		}
		last.Add(found...)
	})
}

// remember updates the last result, and returns the demand that this succeeds.
func (r *retester) remember() obligation.Obligation {
	demand := obligation.Demand(obligation.Command, "a current last result", "", "")
	if r.updates == nil {
		return demand
	}
	err := load.Memory(r.s).Update(func(last *recall.Result) {
		for _, update := range r.updates {
			update(last)
		}
	})
	if err != nil {
		demand.Miss(err.Error(), "make the cache writable, or set "+recall.Variable)
		r.s.Sayf("the last result cannot be updated, so it may lack later failures: %s\n", triage.DescribeUnmet(&demand))
	}
	return demand
}

// printTotals prints the gaps, the next steps and the verdict.
func (r *retester) printTotals(ctx context.Context, d obligation.Decision) {
	out, counts := r.s.ForReport(r.f.json), map[retest.Outcome]int{}
	for i := range r.results {
		counts[r.results[i].Outcome]++
	}
	if closed := len(r.findings) - len(r.results); closed > 0 {
		out.Printf("repeated only the saved seeds of %s that an earlier build fixed; --failure retests one in full\n",
			phrase.Count(closed, "failure"))
	}
	if len(r.results) == 0 {
		return
	}
	var items bytes.Buffer
	r.printItems(out.Into(&items), d)
	if items.Len() > 0 {
		out.Printf("\n%s", items.String())
	}
	out.Printf("\n")
	var answers []string
	for _, outcome := range []retest.Outcome{retest.Gone, retest.StillFails, retest.Inconclusive} {
		word := string(outcome)
		if outcome == retest.StillFails {
			word = "still failing"
		}
		if counts[outcome] > 0 {
			answers = append(answers, fmt.Sprintf("%d %s", counts[outcome], word))
		}
	}
	totals := ": retested " + phrase.Count(len(r.results), "failure") + ": " + strings.Join(answers, ", ")
	render.PrintVerdict(out, d, totals, r.progress.Took(ctx.Err() != nil))
}

func (r *retester) printItems(s console.Streams, d obligation.Decision) {
	unrefuted := slices.DeleteFunc(slices.Clone(r.results), func(x retest.Result) bool { return x.Failed != nil })
	render.PrintGaps(s, &r.f.mutant, retest.Gaps(unrefuted...), obligation.Decision{}, "--json")
	if r.kept > 0 {
		command := s.ForUser(cmdline.Command{Verb: "run", Scenario: r.f.keep.Value})
		render.PrintCommand(s, "next", "run the regression tests: "+command)
	}
	if d.Outcome == obligation.Pass && r.updates != nil && r.costly() {
		if !r.f.keep.Given {
			render.PrintItem(s, "next", "save regression tests: add --keep DIR")
		}
		render.PrintCommand(s, "test more", s.ForUser(cmdline.Command{Verb: "run"}))
	}
}
