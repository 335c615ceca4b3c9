// Package retest decides whether a new build has fixed a saved failure.
//
// Any edit of the subject gives a seed another run, so one pass of the saved seed proves nothing. A retest runs the
// saved scenarios with so many seeds that an unfixed build is unlikely to pass them all.
//
// Every run goes to its end, even once the failure's situation has passed. The old rate is that of whole runs, damage
// can show long after its cause, and a partial fix can move the failure to a later situation.
package retest

import (
	"context"
	"iter"
	"slices"

	"raftsim/internal/campaign/triage"
	"raftsim/scenarios"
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
	Others []Finding
	// First ends the retest of all examples once one still fails, and that of an example at any new failure.
	First bool
	// Each, if set, is called after every run.
	Each func(*Finding)
	// Keep records the runs, so that [Test.Keep] need not repeat them.
	Keep bool

	// other, if set, is called with each failure that is one of the Others.
	other func(*scenarios.Result, scenarios.File)
}

// Run retests a single finding.
func Run(ctx context.Context, f *Finding, o Options) Result { return New(f, o).Finish(ctx) }

// Batch is the retest of several findings, each of which the runs of the others can refute.
type Batch []*Test

// NewBatch plans the retests of some findings.
func NewBatch(findings []Finding, o Options) Batch {
	b := make(Batch, len(findings))
	o.other = func(r *scenarios.Result, file scenarios.File) {
		for _, x := range b {
			x.refute(r, file)
		}
	}
	for i := range findings {
		b[i] = New(&findings[i], o)
	}
	return b
}

// Planned returns the number of runs if all further ones pass.
func (b Batch) Planned() (runs uint64) {
	for _, x := range b {
		runs += x.planned()
	}
	return runs
}

// Answers makes the runs, and yields the index and result of each finding once that is final. All saved seeds come
// first, so that a bug that is still there is reported at once. No finding is gone before the last run.
func (b Batch) Answers(ctx context.Context) iter.Seq2[int, Result] {
	return func(yield func(int, Result) bool) {
		answered := make([]bool, len(b))
		for _, final := range []func(*Test) bool{
			func(x *Test) bool { return x.probe(ctx) },
			func(x *Test) bool { return x.Finish(ctx).Outcome == StillFails },
			func(*Test) bool { return true },
		} {
			for i, x := range b {
				if answered[i] || !final(x) {
					continue
				}
				answered[i] = true
				if !yield(i, x.Finish(ctx)) {
					return
				}
			}
		}
	}
}

// Test is the retest of one failure. Two bugs can have one code, so every example has to pass by itself.
type Test struct {
	trials []*trial
	o      Options
	// elsewhere is the result of [Test.refute], or nil.
	elsewhere *Result
}

// New plans a retest.
func New(f *Finding, o Options) *Test {
	x := &Test{o: o}
	for i := range f.Examples {
		x.trials = append(x.trials, newTrial(f, &f.Examples[i], o))
	}
	return x
}

// planned returns the number of runs if all further ones pass. A scenario that has needed more than planned counts
// with its limit, so the number grows at most once for each.
func (x *Test) planned() (runs uint64) {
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

func (x *Test) stillFails() bool {
	return slices.ContainsFunc(x.trials, func(t *trial) bool { return t.recurred > 0 && t.example.edit == "" })
}

func (x *Test) settled() bool { return x.elsewhere != nil || x.o.First && x.stillFails() }

// probe runs only the saved seeds, which are the most likely to fail, and reports whether one has.
func (x *Test) probe(ctx context.Context) bool {
	for _, t := range x.trials {
		if !x.stillFails() {
			t.runSaved(ctx)
		}
	}
	return x.stillFails()
}

// refute takes a failed run from the retest of another failure. If it has this one, the answer is that it still fails.
func (x *Test) refute(r *scenarios.Result, file scenarios.File) {
	if f := x.trials[0].finding; x.elsewhere == nil && f.Check != "" && f.matches(r) {
		const reason = "it occurred in the retest of another failure"
		x.elsewhere = &Result{Outcome: StillFails, Reason: reason, Failed: r, File: file}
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
			t.run(ctx)
		}
		results = append(results, t.conclude())
	}
	all := combine(results)
	if x.settled() {
		all.Examples = nil
	}
	if x.elsewhere != nil && all.Outcome != StillFails {
		x.elsewhere.Needed, x.elsewhere.Runs = all.Needed, all.Runs
		return *x.elsewhere
	}
	return all
}
