package render

import (
	"context"
	"errors"
	"slices"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/recall"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// Runner prints the runs of one `raftsim run` as they end. It implements [assess.Observer].
type Runner struct {
	ctx context.Context
	s   console.Streams
	f   Outputs
	// options repeat a run.
	options scenarios.Options

	campaign *assess.Runner
	table    *Table
	failed   *Failures
	progress *console.Progress
	// latest is the record that --json has not printed yet, because the last one carries the results of the
	// command as a whole.
	latest *Record
	// gaps and assessment are set after the last run.
	gaps       triage.Gaps
	assessment *assess.Record
	// unwritten holds the errors of writing reports.
	unwritten error

	// memory gets the result, with the records of the runs unless too many are planned.
	memory  recall.Store
	records []*Record
	planned uint64
	// recurs is set if a repeated run has ended the command with a failure that the last result has too.
	recurs bool
}

// ObserveRun becomes the observer of a campaign.
func ObserveRun(ctx context.Context, s console.Streams, campaign *assess.Runner, failed *Failures, f Outputs) *Runner {
	r := &Runner{ctx: ctx, s: s, f: f, campaign: campaign, table: tableOf(campaign.Assessment), failed: failed}
	r.options, campaign.Observer = campaign.Sweep.Run, r
	r.memory = load.Memory(s)
	campaign.Violated = func(run *scenarios.Result) { announce(s, f, campaign.Known, run) }
	return r
}

// Start starts the progress line.
func (r *Runner) Start() { r.progress = console.NewProgress(r.s, 0) }

func (r *Runner) Planned(o assess.Outlook) {
	r.planned = max(r.planned, o.Runs)
	r.progress.SetTotal(o.Runs)
	if o.Stages > 1 {
		r.progress.SetStage(o.Stage, o.Stages, o.Expected)
	}
}

func (r *Runner) Reduced(seeds, usual uint64) {
	r.s.Sayf("the nodes make %s system calls per second, so each scenario gets %s; for more, add --seeds 1..%d\n",
		phrase.Grouped(uint64(r.s.Subject.Capabilities().Cluster.CallsPerSecond)), phrase.Count(seeds, "seed"), usual)
}

// Ran prints what should not wait for the report.
func (r *Runner) Ran(run, counted *scenarios.Result) {
	s, f, t := r.s, r.f, r.table
	if triage.Failed(run) {
		r.failed.add(newFailure(s, &fuzz.Played{Result: *run}, f.Mutant))
		announce(s, f, r.campaign.Known, run)
	}
	if f.JSON || r.keepsRecords() {
		r.printLatest()
		r.latest = new(RecordOf(s, r.campaign.FileOf(run), run, f.Mutant, r.campaign.Known))
		if r.keepsRecords() {
			r.records = append(r.records, r.latest)
		}
		mayBeLast := r.campaign.Stopped() || r.campaign.Summary.Runs == r.campaign.Planned()
		if !mayBeLast && !slices.ContainsFunc(t.Rows, (*assess.Row).IsRule) {
			r.printLatest()
		}
	}
	r.progress.Step(counted.Scenario, triage.Failed(counted))
	t.visible.add(counted)
	t.keep(s, counted, f.Mutant, r.campaign.Known)
	if !triage.Failed(counted) {
		return
	}
	r.progress.Aside(func() {
		err := f.writePages(r.ctx, s, r.campaign.FileOf(counted), counted, r.options, r.campaign.Known)
		r.unwritten = errors.Join(r.unwritten, err)
	})
}

func (r *Runner) printLatest() {
	if r.latest == nil || !r.f.JSON {
		r.latest = nil
		return
	}
	r.progress.Aside(func() {
		if r.s.PrintJSON(r.latest) != nil {
			r.campaign.Stop() // Execute reports the error
		}
	})
	r.latest = nil
}

// Finish prints the last record, and ends the progress line.
func (r *Runner) Finish() {
	r.assessment = r.table.Record()
	if r.campaign.Default {
		r.assessment.NotTested = r.campaign.Omissions()
	}
	r.assessment.Functions, r.assessment.Rules = r.campaign.Functions(), r.campaign.CountRules()
	r.gaps, r.table.ruleCount = r.campaign.Gaps(), r.assessment.Rules
	if r.latest != nil {
		if slices.ContainsFunc(r.table.Rows, (*assess.Row).IsRule) {
			r.latest.Assessment = r.assessment
		}
		if r.table.Verdicts[scenarios.Violation] == 0 { // a violation causes most gaps
			r.latest.AllGaps = r.gaps.In(triage.DetailedView)
		}
		r.latest.Unmet = assess.GapRecords(r.campaign.Decide().Unmet)
		for _, u := range r.campaign.Unreached() {
			r.latest.Unreached = append(r.latest.Unreached, unreachedRecord{u.File.Path, u.State})
		}
		for _, row := range r.table.Rows {
			r.latest.Goals = append(r.latest.Goals, goalRecords(r.s, r.f.Mutant, row)...)
		}
	}
	r.printLatest()
	r.progress.Stop()
}
