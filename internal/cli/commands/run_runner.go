package commands

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// runner executes the sweeps of one `raftsim run`, and collects their results.
type runner struct {
	s Streams
	f *runFlags
	// seeds are those that the user has given, or nil.
	seeds  script.Seeds
	effort effort

	table    *Table
	failed   *failures
	progress *progress
	sampler  *triage.Sampler
	sum      scenarios.Summary
	// unwritten holds the errors of writing reports.
	unwritten error

	// stages lists the later stages of a default run. stage is the one in progress, or nil during the first, and
	// callsBefore is the value of [runner.calls] at its start.
	stages      []*stage
	stage       *stage
	callsBefore int64
	// blocked is set after a failure that keeps later stages from starting, and stopped once no run may start.
	blocked, stopped bool
	// snapshotLoad is the load under which the subject has taken snapshots, or is zero.
	snapshotLoad cases.SnapshotLoad
	// each, if set, receives every result of a sweep before the table does.
	each func(*scenarios.Result)
}

// calls estimates the system calls of the runs so far.
func (r *runner) calls() int64 { return estimatedCalls(r.s, r.progress.done, r.table.virtual()) }

// files returns the scenarios by path.
func (r *runner) files() map[string]scenarios.File {
	byPath := map[string]scenarios.File{}
	for _, row := range r.table.rows {
		byPath[row.file.Path] = row.file
	}
	return byPath
}

// runsOf returns the number of runs in a job.
func runsOf(job scenarios.Job) uint64 {
	if job.Seeds == nil {
		return job.File.Scenario.Seeds.Len()
	}
	return job.Seeds.Len()
}

// sweep runs jobs, each of which has a row in the table.
func (r *runner) sweep(ctx context.Context, jobs []scenarios.Job) {
	for _, job := range jobs {
		r.table.index[job.File.Path].planned += runsOf(job)
		r.progress.Update(func() { r.progress.total += runsOf(job) })
	}
	sweeping, cancel := context.WithCancel(ctx)
	defer cancel()
	before, ended := r.progress.done, false
	o := scenarios.SweepOptions{Workers: r.f.workers.Value, Turns: r.f.turns, Run: r.f.options}
	o.Verify = func(ctx context.Context, index uint64, file scenarios.File, result *scenarios.Result) {
		r.sampler.Verify(ctx, before+index, file, result)
	}
	sum := scenarios.Sweep(sweeping, jobs, o, func(result scenarios.Result) {
		if ended {
			return // this run was already in progress when the sweep was ended
		}
		r.record(sweeping, result)
		if r.stopped || r.stage != nil && r.endsStage() {
			ended = true
			cancel()
		}
	})
	if ended && !r.stopped { // the stage is complete
		sum.Interrupted = false
		r.progress.Update(func() { r.progress.total = r.progress.done })
	}
	addSummary(&r.sum, &sum)
}

// record counts a run, and prints what should not wait for the report.
func (r *runner) record(ctx context.Context, result scenarios.Result) {
	s, f, t, known := r.s, r.f, r.table, r.failed.known
	file := t.index[result.File].file
	r.sampler.CompareLosses(ctx, file, &result)
	if r.each != nil {
		r.each(&result)
	}
	var first []fuzz.Failure
	if triage.Failed(&result) {
		_, first = r.failed.add(newFailure(s, &fuzz.Played{Result: result}, &f.mutant))
	}
	if f.json {
		r.progress.Aside(func() {
			if s.PrintJSON(s.recordOf(&result, &f.mutant, known)) != nil {
				r.stopped = true // Execute reports the error
			}
		})
	}
	result, accepted := known.Decisive(&result)
	if accepted {
		result.Verdict = knownFailure
	}
	r.blocked = r.blocked || r.blocks(&result)
	r.progress.step(result.Scenario, triage.Failed(&result))
	t.Add(&result)
	t.keep(s, &result, &f.mutant, known)
	r.checkStop(&result)
	if triage.Failed(&result) {
		r.progress.Aside(func() {
			if !f.json && !r.stopped && !s.Still && time.Since(r.progress.begun) >= plainEvery {
				announce(s, first)
			}
			r.unwritten = errors.Join(r.unwritten, writePages(s, &f.reports, file, &result, f.options, &f.mutant, known))
		})
	}
}

// blocks reports whether a run has a failure that keeps later stages from starting. A known failure does not, and
// neither does a known bug of the subject's library.
func (r *runner) blocks(result *scenarios.Result) bool {
	return slices.ContainsFunc(triage.Failures(result), func(one scenarios.Result) bool {
		accepted := one.Fields.LibraryBug != "" || r.failed.known.Match(triage.SymptomOf(&one)) != nil
		return !accepted && (one.Verdict == scenarios.Violation || one.Verdict == scenarios.Error)
	})
}

// checkStop decides whether a result ends the whole command.
func (r *runner) checkStop(result *scenarios.Result) {
	costly := r.s.Subject.Capabilities().Has(capability.Costly)
	switch {
	case r.f.first && result.Verdict == scenarios.Violation:
		r.stop(failedEarlier)
	case costly && result.Verdict == scenarios.Error && r.progress.done == 1:
		r.stop("the first run ended with an error") // the other seeds would spend minutes on the same error
	case r.f.byDefault && r.faultFreeFailure(result):
		r.stop(faultFreeFailed)
	case r.f.byDefault && r.seeds == nil && r.stage == nil && r.calls() >= maxDefaultRunCalls*r.effort.budgetScale():
		r.stop(overLimit)
	}
}

func (r *runner) stop(reason string) {
	r.stopped = true
	r.table.endEarly(reason)
}

// addSummary adds the summary of a further sweep to a total. The table counts the verdicts.
func addSummary(total, more *scenarios.Summary) {
	if total.States == nil {
		total.States, total.Reached = map[string]uint64{}, map[string]map[string]uint64{}
	}
	total.Runs += more.Runs
	total.Unreached = append(total.Unreached, more.Unreached...)
	total.Unconfirmed = append(total.Unconfirmed, more.Unconfirmed...)
	total.Faults = scenarios.AddFaults(total.Faults, more.Faults)
	total.Interrupted = total.Interrupted || more.Interrupted
	maps.Copy(total.Reached, more.Reached)
	for state, runs := range more.States {
		total.States[state] += runs
	}
}
