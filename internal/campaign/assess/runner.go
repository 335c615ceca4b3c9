package assess

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/library"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// Plan says what a [Runner] runs.
type Plan struct {
	// Sweep has the options of each sweep and run. The runner sets its Verify.
	Sweep scenarios.SweepOptions
	// Seeds are those that the user has given, or nil.
	Seeds  script.Seeds
	Effort Effort
	Faults faultmodel.Selection
	// Default selects the default run of a costly subject, with its later stages and its limits.
	Default bool
	// First stops at the first violation that is not known.
	First bool
	// KeepGoing runs the later stages after a failure too.
	KeepGoing bool
	// Suspects lists runs that an earlier build has failed. With SuspectsFirst, a default run starts with them.
	Suspects      []RunID
	SuspectsFirst bool
}

// Observer follows a [Runner]. Its methods are called one at a time.
type Observer interface {
	// Planned reports a change of the total number of runs.
	Planned(runs uint64)
	// Reduced reports that the subject is so expensive that each scenario gets fewer seeds than usual.
	Reduced(seeds, usual uint64)
	// Ran reports a run, as it ended and as [Assessment.Add] has counted it.
	Ran(run, counted *scenarios.Result)
}

// Runner executes the sweeps of one command, and adds their results to an assessment.
type Runner struct {
	Plan
	*Assessment
	Observer Observer
	// Summary is the sum of the sweeps.
	Summary scenarios.Summary
	// History orders the stages of a default run, which updates it. Cleared lists the suspects that have passed.
	History History
	Cleared []RunID

	// failedStages lists the stages with a new failure, in order.
	failedStages []*stage
	sampler      *triage.Sampler
	// total counts the runs that are planned, and done those that have ended.
	total, done uint64
	// swept lists the jobs of all sweeps so far.
	swept []scenarios.Job
	// calls is the sum of the Work of all runs.
	calls int64
	// stages lists the later stages of a default run. stage is the one in progress, or nil during the first, and
	// callsBefore is the value of calls at its start.
	stages      []*stage
	stage       *stage
	callsBefore int64
	// blocked is set after a failure that keeps later stages from starting, and stopped once no run may start.
	blocked, stopped bool
}

func (r *Runner) subject() *subject.Subject { return r.Sweep.Run.Subject }

// Run runs the scenarios of the assessment, and then the later stages of a default run. A failed run is no error.
func (r *Runner) Run(ctx context.Context) error {
	r.Unimplemented = r.subject().Capabilities().Unimplemented
	jobs, _ := r.FirstJobs()
	if r.Default {
		if err := r.addStages(); err != nil {
			return err
		}
	}
	r.sampler = &triage.Sampler{Options: r.Sweep.Run, Known: r.Known}
	r.Summary.Verdicts = r.Verdicts
	if r.Default && r.SuspectsFirst {
		r.repeatSuspects(ctx)
	}
	return r.runStages(ctx, jobs)
}

func (r *Runner) runFirstStage(ctx context.Context, jobs []scenarios.Job) error {
	r.sweep(ctx, jobs)
	if r.Seeds == nil && r.subject().Capabilities().Has(capability.Costly) {
		r.repeatRules(ctx)
	}
	if err := r.interruptActivities(ctx); err != nil {
		return err
	}
	return r.crossShapes(ctx, jobs)
}

// FileOf returns the scenario of a run. That of its row differs if the run is a trial or a variant.
func (r *Runner) FileOf(run *scenarios.Result) scenarios.File {
	return r.swept[slices.IndexFunc(r.swept, func(job scenarios.Job) bool { return job.File.Path == run.File })].File
}

// Stop keeps further runs from starting.
func (r *Runner) Stop() { r.stopped = true }

// Stopped reports whether no further run will start.
func (r *Runner) Stopped() bool { return r.stopped }

// FirstJobs returns the jobs of the first sweep, and the number of their runs.
func (r *Runner) FirstJobs() (jobs []scenarios.Job, runs uint64) {
	for _, row := range r.Rows {
		job := scenarios.Job{File: row.File, Seeds: r.Seeds}
		if r.Seeds == nil {
			job.Seeds = row.File.SeedsFor(r.subject())
		}
		if r.Seeds == nil && r.Default {
			job.Seeds = firstStageSeeds(job.Seeds, r.Effort)
		}
		jobs = append(jobs, job)
	}
	if r.Seeds == nil && r.Effort != Thorough {
		seeds, usual := fitToBudget(r.subject(), jobs)
		if seeds < usual {
			r.Observer.Reduced(seeds, usual)
		}
	}
	for _, job := range jobs {
		runs += runsOf(job)
	}
	return jobs, runs
}

// JobsWithTrials is like [Runner.FirstJobs], but adds the trials for which the name of an activity stands. Those follow
// from the steps that the activity shows, so it runs them to find them.
func (r *Runner) JobsWithTrials(ctx context.Context) (jobs []scenarios.Job, runs uint64, err error) {
	jobs, runs = r.FirstJobs()
	var activities []scenarios.File
	for _, row := range r.Rows {
		if row.IsActivity() || row.IsShapes() {
			activities = append(activities, row.File)
		}
	}
	if len(activities) == 0 {
		return jobs, runs, nil
	}
	search := &Runner{Plan: r.Plan, Assessment: New(activities, r.Known), Observer: unobserved{}}
	if err := search.Run(ctx); err != nil {
		return nil, 0, err
	}
	for _, trial := range search.swept[len(activities):] {
		jobs, runs = append(jobs, trial), runs+runsOf(trial)
	}
	return jobs, runs, nil
}

// runsOf returns the number of runs in a job.
func runsOf(job scenarios.Job) uint64 {
	if job.Seeds == nil {
		return job.File.Scenario.Seeds.Len()
	}
	return job.Seeds.Len()
}

// plan adds jobs to the planned runs.
func (r *Runner) plan(jobs []scenarios.Job) {
	r.swept = append(r.swept, jobs...)
	for _, job := range jobs {
		r.index[job.File.Path].planned += runsOf(job)
		r.total += runsOf(job)
	}
	r.Observer.Planned(r.total)
}

// sweep runs jobs, each of which has a row.
func (r *Runner) sweep(ctx context.Context, jobs []scenarios.Job) {
	r.plan(jobs)
	sweeping, cancel := context.WithCancel(ctx)
	defer cancel()
	before, ended := r.done, false
	o := r.Sweep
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
		r.total = r.done
		r.Observer.Planned(r.total)
	}
	addSummary(&r.Summary, &sum)
}

func (r *Runner) record(ctx context.Context, run scenarios.Result) {
	if triage.Failed(&run) {
		r.sampler.CompareLosses(ctx, r.FileOf(&run), &run)
	}
	counted := r.Add(&run)
	r.noteRun(counted)
	r.done++
	r.calls += cmp.Or(run.Work, estimatedCalls(r.subject(), run.Virtual)) // a run that has crashed reports no work
	r.blocked = r.blocked || r.blocks(counted) && !r.KeepGoing
	r.checkStop(counted)
	r.Observer.Ran(&run, counted)
}

// blocks reports whether a run has a failure that keeps later stages from starting. A known failure does not, and
// neither does one that is or resembles a known bug of the subject's library: those stages test the application.
func (r *Runner) blocks(result *scenarios.Result) bool {
	return slices.ContainsFunc(triage.Failures(result), func(one scenarios.Result) bool {
		accepted := library.HasMechanism(&one.Fields) || r.Known.Match(triage.SymptomOf(&one)) != nil
		return !accepted && (one.Verdict == scenarios.Violation || one.Verdict == scenarios.Error)
	})
}

// checkStop decides whether a result ends the whole command.
func (r *Runner) checkStop(result *scenarios.Result) {
	costly := r.subject().Capabilities().Has(capability.Costly)
	switch {
	case r.First && result.Verdict == scenarios.Violation:
		r.stop(FailedEarlier)
	case costly && result.Verdict == scenarios.Error && r.done == 1:
		r.stop(firstRunFailed) // the other seeds would spend minutes on the same error
	case r.Default && r.faultFreeFailure(result):
		r.stop(FaultFreeFailed)
	case r.Default && r.Seeds == nil && r.stage == nil &&
		r.calls-r.callsBefore >= MaxDefaultRunCalls*r.Effort.budgetScale():
		r.stop(OverLimit)
	}
}

func (r *Runner) stop(reason Skip) {
	r.stopped = true
	r.endEarly(reason)
}

// addSummary adds the summary of a further sweep to a total. The assessment counts the verdicts.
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
	for _, state := range slices.Sorted(maps.Keys(more.States)) {
		total.States[state] += more.States[state]
	}
}
