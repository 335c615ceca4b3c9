// Package retest decides whether a new build has fixed a saved failure.
//
// Any edit of the subject gives a seed another run, so one pass of the saved seed proves nothing. A retest runs the
// saved scenarios with so many seeds that an unfixed build is unlikely to pass them all.
package retest

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/generate/cases"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
)

// Failure is one failure of the old build.
type Failure struct {
	// Check and Code identify it. An empty Code matches every code, and an empty Check every violation.
	Check, Code string
	// Causes, if not nil, holds the [LastingCause] of each of its symptoms, and decides instead.
	Causes []triage.Cause
	// Rate is how often the old build failed in this way.
	Rate Rate
	// Examples are the scenarios in which it did. There is at least one.
	Examples []Example
}

// Example is a scenario that the old build failed.
type Example struct {
	File scenarios.File
	// Seeds are the seeds that failed, if they are known.
	Seeds []uint64
	// Listed are the seeds with which raftsim run would run the file, or nil. All of them must pass.
	Listed script.Seeds
	// Faults are the kinds of fault that took effect in the old run, if they are known.
	Faults []string
	// Situations are those that the failure may depend on; see [triage.Situations]. If they are unknown, it is nil, and
	// every situation of the scenario's rules must arise.
	Situations []string
	// Rate is how often the old build failed this scenario. If it is unknown, the examples share the failure's rate.
	Rate Rate
	// Steps names the steps that the old build had in the interrupted activity, or is nil.
	Steps []string
	// Once limits the example to its seeds. It can then refute a fix, but another example has to show one.
	Once bool
}

// AddRun accounts for a further failed run. Two bugs can have one code, so the situations of both runs must arise. A
// fault that one of them lacks is not needed.
func (e *Example) AddRun(situations, faults []string) {
	if e.Situations == nil || situations == nil {
		e.Situations = nil
	} else {
		e.Situations = lists.AppendNew(slices.Clip(e.Situations), situations...)
	}
	e.Faults = slices.DeleteFunc(slices.Clone(e.Faults), func(f string) bool { return !slices.Contains(faults, f) })
}

// ID names the failure as --failure does. It is empty if any violation matches.
func (f *Failure) ID() string {
	if f.Code == "" {
		return f.Check
	}
	return f.Check + "/" + f.Code
}

// Outcome is the answer for one failure.
type Outcome string

// The outcomes of a retest.
const (
	Gone         Outcome = "gone"
	StillFails   Outcome = "still fails"
	Inconclusive Outcome = "inconclusive"
)

// Options configures a retest.
type Options struct {
	// Run is passed to every run.
	Run scenarios.Options
	// Workers is the number of parallel runs, or 0 for one per CPU. It does not affect the result.
	Workers int
	// Limit bounds the runs of one example. 0 selects a limit that suits the subject.
	Limit uint64
	// Known lists failures that are accepted. It may be nil.
	Known *triage.Known
	// Others are the saved failures that are retested beside this one. A run continues after them.
	Others []Failure
	// Other, if set, is called with each failure that is one of the Others.
	Other func(r *scenarios.Result)
	// First ends the retest of all examples once one still fails, and that of an example at any new failure.
	First bool
	// Each, if set, is called after every run.
	Each func(r *Result)
}

// Result is the result of retesting one failure.
type Result struct {
	Outcome Outcome
	// Needed is the number of passes that show a fix.
	Needed uint64
	// AssumedOneIn is set if the old rate is unknown. The retest then covers bugs that fail one run in so many.
	AssumedOneIn uint64
	// Runs counts the runs, and Provoked those that passed although the situation of the old failure arose.
	Runs, Provoked uint64
	// Known counts the runs with a known failure, and Other those with a failure that is retested separately.
	Known, Other uint64
	// NotExercised describes the parts of a scenario file that had no effect, as raftsim run does.
	NotExercised []string
	// Warnings are those that raftsim run gives for a scenario file.
	Warnings []string
	// Reason says why the result is inconclusive, or why it still fails although none of its own runs has failed.
	Reason string
	// OverLimit reports that the limit of runs is the reason.
	OverLimit bool
	// Broader names a test that covers more than the scenario of an inconclusive result, or is "".
	Broader string
	// Moved lists the steps that have replaced that of a saved interruption.
	Moved []string
	// Failed is the run that still fails or, in an inconclusive result, a run with another failure. It may be nil.
	Failed *scenarios.Result
	// Caveats lists what the passing runs did not test, although it may have hidden the failure.
	Caveats []string
	// Examples holds the result of each example, in order, if the failure has several.
	Examples []Result
}

// Tally describes runs that did not have the saved failure. It counts those with an accepted one.
func (r *Result) Tally() string {
	var accepted []string
	if r.Known > 0 {
		accepted = append(accepted, fmt.Sprintf("%d failed with a known cause", r.Known))
	}
	if r.Other > 0 {
		accepted = append(accepted, fmt.Sprintf("%d had another saved failure", r.Other))
	}
	if accepted == nil {
		return fmt.Sprintf("no failure in %d runs", r.Runs)
	}
	return fmt.Sprintf("%d runs, of which %s", r.Runs, strings.Join(accepted, " and "))
}

// firstFreshSeed is above the default seeds of a scenario. The old build has passed some of those.
const firstFreshSeed = 1001

// budget returns the default limit of runs, and the rate of one in n that is assumed if the old one is unknown.
func budget(caps capability.Set) (limit, oneIn uint64) {
	if caps.Has(capability.Costly) {
		return 1000, 20
	}
	return 100_000, 200
}

// Run retests a failure.
func Run(ctx context.Context, f *Failure, o Options) Result { return New(f, o).Finish(ctx) }

// Test is the retest of one failure. Two bugs can have one code, so every example has to pass by itself.
type Test struct {
	trials   []*trial
	progress Result
	o        Options
	// elsewhere is the run of [Test.Refute], or nil.
	elsewhere *scenarios.Result
}

// New plans a retest.
func New(f *Failure, o Options) *Test {
	x := &Test{o: o}
	for i := range f.Examples {
		t := newTrial(f, &f.Examples[i], o)
		x.trials, x.progress.Needed = append(x.trials, t), x.progress.Needed+t.result.Needed
	}
	return x
}

// Planned returns the number of runs if all further ones pass. A scenario that has needed more than planned counts
// with its limit, so the number grows at most once for each.
func (x *Test) Planned() (runs uint64) {
	for _, t := range x.trials {
		switch {
		case t.done() || x.settled():
			runs += t.result.Runs
		case t.result.Runs < t.result.Needed:
			runs += min(t.result.Needed, t.limit)
		default:
			runs += t.limit
		}
	}
	return runs
}

func (x *Test) count() {
	x.progress.Runs++
	if x.o.Each != nil {
		x.o.Each(&x.progress)
	}
}

func (x *Test) stillFails() bool {
	return slices.ContainsFunc(x.trials, func(t *trial) bool { return t.result.Outcome == StillFails })
}

func (x *Test) settled() bool { return x.elsewhere != nil || x.o.First && x.stillFails() }

// Probe runs only the saved seeds, which are the most likely to fail, and reports whether one has.
func (x *Test) Probe(ctx context.Context) bool {
	for _, t := range x.trials {
		if !x.stillFails() {
			t.runSaved(ctx, x.count)
		}
	}
	return x.stillFails()
}

// Refute takes a failed run from the retest of another failure. If it has this one, the answer is that it still fails.
func (x *Test) Refute(r *scenarios.Result) {
	if f := x.trials[0].failure; f.Check != "" && f.matches(r) {
		x.elsewhere = cmp.Or(x.elsewhere, r)
	}
}

// Finish makes the remaining runs, and returns the result. It may be called again.
func (x *Test) Finish(ctx context.Context) Result {
	var results []Result
	for _, t := range x.trials {
		if x.stillFails() && !t.example.Rate.Known() { // a share of a campaign's rate may take hundreds of runs
			t.limit = min(t.limit, minRuns)
		}
		if !x.settled() {
			t.run(ctx, x.count)
		}
		results = append(results, t.conclude())
	}
	all := combine(results)
	if x.settled() {
		all.Examples = nil
	}
	if x.elsewhere != nil && all.Outcome != StillFails {
		const reason = "it occurred in the retest of another failure"
		return Result{Outcome: StillFails, Needed: all.Needed, Runs: all.Runs, Reason: reason, Failed: x.elsewhere}
	}
	return all
}

// combine returns the first of the worst results, with the counts of all.
func combine(results []Result) Result {
	if len(results) == 1 {
		return results[0]
	}
	order := []Outcome{Gone, Inconclusive, StillFails}
	all := slices.MaxFunc(results, func(a, b Result) int {
		return cmp.Compare(slices.Index(order, a.Outcome), slices.Index(order, b.Outcome))
	})
	all.Needed, all.Runs, all.Provoked, all.Caveats, all.Examples = 0, 0, 0, nil, results
	all.Known, all.Other, all.NotExercised = 0, 0, nil
	for _, r := range results {
		all.Known, all.Other = all.Known+r.Known, all.Other+r.Other
		all.Needed, all.Runs, all.Provoked = all.Needed+r.Needed, all.Runs+r.Runs, all.Provoked+r.Provoked
		all.Caveats = lists.AppendNew(all.Caveats, r.Caveats...)
	}
	return all
}

// trial counts the runs of one example. It stops at the first that still fails.
type trial struct {
	failure *Failure
	example *Example
	o       Options
	// file is the example's scenario, with the new name of its step once that is known.
	file scenarios.File
	// limit bounds the runs. provokeAtLeast is the number of passes in which the situation must arise.
	limit, provokeAtLeast uint64

	result Result
	// seeds lists those of the runs so far.
	seeds []uint64
	// rules is the evidence of the runs that count, for each rule that the scenario tests.
	rules []rule.Evidence
	// counted is the number of runs that count, and arose that of each of the example's situations.
	counted uint64
	arose   map[string]uint64
	// missing says why the first unprovoked run did not count.
	missing string
	// account covers the runs of the scenario's own seeds.
	account triage.Account
	// ended is set once further runs cannot change the outcome.
	ended bool
	// interrupted is the example's interruption, if it has one. extraRuns counts the runs of [trial.tryOtherSteps],
	// and tried lists their steps. lostRuns counts the seeds for which it found no equivalent of the saved step.
	interrupted         interruption.Trial
	extraRuns, lostRuns int
	tried               []string
}

func newTrial(f *Failure, e *Example, o Options) *trial {
	limit, oneIn := budget(o.Run.Subject.Capabilities())
	t := &trial{failure: f, example: e, file: e.File, o: o, arose: map[string]uint64{}}
	if e.Once {
		t.limit = uint64(len(e.Seeds))
		t.result.Needed = t.limit
		return t
	}
	rate, shares := e.Rate, uint64(1)
	if !rate.Known() {
		full := slices.DeleteFunc(slices.Clone(f.Examples), func(e Example) bool { return e.Once })
		rate, shares = f.Rate, uint64(len(full))
	}
	share := func(runs uint64) uint64 { return max((runs+shares-1)/shares, minRuns, uint64(len(e.Seeds))) }
	if rate.Known() {
		t.result.Needed = share(rate.needed())
		// The situation arose at least as often as the old build failed.
		t.provokeAtLeast = max(1, t.result.Needed*rate.Failed/rate.Runs)
	} else {
		t.result.Needed, t.result.AssumedOneIn = share(neededForOneIn(oneIn)), oneIn
		t.provokeAtLeast = minRuns
	}
	listed := min(e.Listed.Len(), math.MaxUint32)
	if e.File.Scenario.Violates() != "" {
		t.result.Needed = max(t.result.Needed, listed+uint64(len(e.Seeds)))
	} else { // the old build may have passed these seeds too, so they are no evidence of a fix
		t.result.Needed += listed
	}
	// Twice the runs leave room for a situation that has become rarer.
	t.limit = min(cmp.Or(o.Limit, limit), 2*t.result.Needed)
	return t
}

// runSaved runs the saved seeds, unless it has already. It calls each after every run.
func (t *trial) runSaved(ctx context.Context, each func()) {
	if reason := t.example.File.Skip(t.o.Run.Subject); reason != "" {
		t.result.Reason, t.ended = "the scenario does not apply: "+reason, true
	}
	if t.result.Runs == 0 {
		t.sweep(ctx, seedList(t.example.Seeds...), each)
	}
}

// run runs the saved seeds, the file's seeds, and then fresh ones.
func (t *trial) run(ctx context.Context, each func()) {
	e := t.example
	t.runSaved(ctx, each)
	t.checkStates(t.sweep(ctx, e.Listed, each).Unreached)
	t.sweep(ctx, freshSeeds(slices.Concat(seedList(e.Seeds...), e.Listed), t.limit), each)
}

// seedList joins consecutive seeds into ranges.
func seedList(seeds ...uint64) (list script.Seeds) {
	for _, seed := range seeds {
		if last := len(list) - 1; last >= 0 && seed > 0 && list[last].Last == seed-1 {
			list[last].Last = seed
		} else {
			list = append(list, script.SeedRange{First: seed, Last: seed})
		}
	}
	return list
}

// freshSeeds returns a range of seeds that has none of the used ones.
func freshSeeds(used script.Seeds, count uint64) script.Seeds {
	slices.SortFunc(used, func(a, b script.SeedRange) int { return cmp.Compare(a.First, b.First) })
	first := uint64(firstFreshSeed)
	for _, r := range used {
		if r.First < first+count && r.Last >= first {
			first = r.Last + 1
		}
	}
	return script.Seeds{{First: first, Last: first + count - 1}}
}

// checkStates applies the `sometimes` states that the listed seeds have not reached, which fail raftsim run.
func (t *trial) checkStates(unreached []scenarios.Unreached) {
	for _, u := range unreached {
		switch {
		case t.ended:
		case t.result.Known > 0:
			t.result.NotExercised = append(t.result.NotExercised, triage.UnreachedAfterKnown(u))
		case t.failure.Check == "":
			t.result.Outcome, t.result.Reason, t.ended = StillFails, triage.Unreached(u), true
		default:
			t.result.Reason = cmp.Or(t.result.Reason, triage.Unreached(u))
		}
	}
}

// sweep runs seeds until the trial is done.
func (t *trial) sweep(ctx context.Context, seeds script.Seeds, each func()) scenarios.Summary {
	if len(seeds) == 0 || t.done() {
		return scenarios.Summary{}
	}
	options := t.o.Run
	options.Continue = t.o.Known.Continue()
	for i := range t.o.Others {
		if other := &t.o.Others[i]; other.Check != "" && other.ID() != t.failure.ID() {
			options.Continue = append(options.Continue, other.ID())
		}
	}
	sweep := scenarios.SweepOptions{Workers: t.o.Workers, Run: options}
	sampler := &triage.Sampler{Options: options, Known: t.o.Known}
	switch t.failure.Check {
	case "":
		sweep.Verify = sampler.Verify
	case verdict.Determinism:
		sampler.Known = nil
		sweep.Verify = func(ctx context.Context, _ uint64, file scenarios.File, r *scenarios.Result) {
			sampler.Repeat(ctx, file, r)
		}
	}
	running, stop := context.WithCancel(ctx)
	defer stop()
	jobs := []scenarios.Job{{File: t.file, Seeds: seeds}}
	return scenarios.Sweep(running, jobs, sweep, func(r scenarios.Result) {
		if t.done() {
			return // the run was in flight when the trial ended
		}
		if r.Interruption != nil && !t.example.Once {
			t.interrupted = cmp.Or(t.interrupted, r.Interruption.Trial)
			r = t.tryOtherSteps(running, r, sweep)
			if running.Err() != nil {
				return
			}
		}
		t.add(&r)
		t.endIfFutile()
		each()
		if t.done() {
			stop()
		}
	})
}

// endIfFutile ends a retest that cannot show a fix.
func (t *trial) endIfFutile() {
	in, e := t.interrupted, t.example
	// The name of an activity, or that of the shapes, stands for many tests unless a failure of its own run was saved.
	bareName := e.File.Draw != nil && (t.failure.Check == "" || e.Seeds == nil)
	c := cases.At(e.File.Path)
	switch {
	case t.ended:
	case bareName && c != nil && c.AllShapes():
		t.result.Reason, t.ended = c.Path()+" names no pair of test and shape, so none was run", true
		t.result.Broader = e.File.Path
	case bareName && in.Activity != "" && in.Fault == "":
		t.result.Reason, t.ended = in.Path()+" names no step and fault, so no fault was injected", true
	case t.lostRuns >= maxLostRuns && t.counted == 0:
		t.result.Reason, t.ended = "the step "+in.Step+" did not occur, and no other is known to replace it", true
	}
}

func (t *trial) enough() bool {
	return t.result.Runs >= t.result.Needed && t.result.Provoked >= t.provokeAtLeast && t.incompleteRule() == nil
}

func (t *trial) done() bool { return t.ended || t.enough() || t.result.Runs >= t.limit }

func (t *trial) add(r *scenarios.Result) {
	t.result.Runs++
	t.seeds = append(t.seeds, r.Seed)
	isListed := t.example.Listed != nil && t.result.Runs <= uint64(len(t.example.Seeds))+t.example.Listed.Len()
	if isListed && t.example.File.Draw == nil {
		t.account.Add(r)
	}
	failures, counts := violationsOf(r), true
	var withKnown, withOther uint64
	for i := range failures {
		one := &failures[i]
		known := t.o.Known.Match(triage.SymptomOf(one)) != nil
		switch {
		case t.failure.matches(one) && (!known || t.failure.Check != ""):
			t.result.Outcome, t.result.Failed, t.result.Reason, t.ended = StillFails, one, "", true
			return
		case known && t.failure.Check == "": // it may be the failure in question
			t.missing, counts, withKnown = cmp.Or(t.missing, "a known failure: "+one.Line()), false, 1
		case known:
			withKnown = 1
		case t.savedSeparately(one):
			withOther = 1
			if t.o.Other != nil {
				t.o.Other(one)
			}
		case one.Verdict == scenarios.Inconclusive && isListed:
			t.result.Reason = cmp.Or(t.result.Reason, fmt.Sprintf("seed %d is inconclusive: %s", r.Seed, one.Line()))
			counts = false
		case one.Verdict == scenarios.Inconclusive:
			t.missing, counts = cmp.Or(t.missing, one.Line()), false
		default:
			t.result.Failed, counts = cmp.Or(t.result.Failed, one), false
			t.ended = t.ended || one.Verdict == scenarios.Error || t.o.First
		}
	}
	t.result.Known, t.result.Other = t.result.Known+withKnown, t.result.Other+withOther
	if !counts || t.example.Once {
		return
	}
	if missing := t.failure.missing(t.example, r, len(failures) > 0); missing != "" {
		t.missing = cmp.Or(t.missing, missing)
		return
	}
	t.addEvidence(r)
	t.countSituations(r)
}

// violationsOf returns a run's failures as they would be if the scenario expected none, as a minimal file does.
func violationsOf(r *scenarios.Result) []scenarios.Result {
	one := *r
	switch {
	case r.Verdict == scenarios.Pass && r.Property != "":
		one.Verdict = scenarios.Violation
	case r.Property != scenarios.ExpectedViolation:
		return triage.Failures(r)
	case r.Code == failure.NotReproduced.Code:
		return nil
	case r.Finding != nil:
		one.Property, one.Code, one.Detail = r.Finding.Property, r.Finding.Code, r.Finding.Detail
	}
	return []scenarios.Result{one}
}

func (t *trial) conclude() Result {
	r := t.result
	if r.Outcome == StillFails {
		r.Warnings = t.describeOtherSteps()
		if old := cmp.Or(t.example.Rate, t.failure.Rate); r.Failed != nil && t.example.Listed == nil && old.Rarer(r.Runs) {
			r.Warnings = append(r.Warnings, fmt.Sprintf("the old build failed %d of %d runs, so this may be a partial fix, "+
				"or another bug with the same symptom; the replay shows which", old.Failed, old.Runs))
		}
		return r
	}
	r.Outcome, r.NotExercised = Inconclusive, append(t.account.Effects(nil), r.NotExercised...)
	r.Warnings = append(t.account.Warnings(), t.describeOtherSteps()...)
	switch unmet := t.account.Plan().Unmet(obligation.Once); {
	case r.Failed != nil && t.failure.hasCodeOf(r.Failed):
		r.Reason = "the new build fails with the same code but another cause, which may be a second bug"
	case r.Failed != nil:
		r.Reason = "the new build fails in another way, which may hide the saved failure or be the same bug"
	case r.Reason != "":
	case len(unmet) > 0:
		r.Reason = triage.DescribeUnmet(&unmet[0])
	case t.enough() && t.example.Once:
		r.Outcome = Gone
		r.Caveats = []string{t.example.File.Path + " had this failure too, and only its saved seeds were repeated"}
	case t.enough():
		r.Outcome, r.Caveats = Gone, slices.Concat(t.partlyTested(), t.missedSnapshots(), r.Caveats)
	case r.Runs < t.limit:
		r.Reason = fmt.Sprintf("interrupted after %d of %d runs", r.Runs, r.Needed)
	case r.Runs < r.Needed && t.counted > 0:
		r.OverLimit = true
		r.Reason = fmt.Sprintf("%s, but only %d would show a fix", r.Tally(), r.Needed)
	case r.Provoked >= t.provokeAtLeast:
		r.Reason = fmt.Sprintf("%s, but %s", r.Tally(), describePartly(t.incompleteRule())) +
			"; to require only the failure's own situation, retest the old build's run --json"
	case t.counted >= t.provokeAtLeast:
		r.Reason = fmt.Sprintf("the failure's situation arose in %d of %d runs, and %d are needed: %s",
			r.Provoked, r.Runs, t.provokeAtLeast, t.describeRarest())
	case r.Known == r.Runs:
		r.Reason = fmt.Sprintf("all %d runs failed with a known cause, which may be or hide the saved failure", r.Runs)
	default:
		r.Reason = fmt.Sprintf("the situation arose in %d of %d runs, and %d are needed: %s",
			r.Provoked, r.Runs, t.provokeAtLeast, t.missing)
	}
	if r.Outcome == Inconclusive && t.interrupted.Activity != "" {
		r.Broader = interruption.Trial{Activity: t.interrupted.Activity}.Path()
		if cases.At(t.example.File.Path) != nil {
			name := testname.Of(t.example.File.Path).WithSource(r.Broader)
			name.Pin = nil
			r.Broader = name.String()
		}
	}
	return r
}
