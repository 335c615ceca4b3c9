package commands

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"raftsim/internal/cli/console"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/abandon"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// twice is a run to be played twice.
type twice struct {
	file scenarios.File
	seed uint64
	diff *scenarios.Difference
	// trial is the result of a first run in a worker process, if the subject has workers.
	trial scenarios.Result
	// changes names the real files that changed during runs that differ.
	changes string
}

// compare traces both runs in this process, unless a trial run shows that the subject would hang or exit.
func (t *twice) compare(o scenarios.Options) {
	if o.Elsewhere != nil {
		t.trial = t.file.Run(t.seed, o)
	}
	if t.trial.Fatal {
		return
	}
	began := time.Now()
	t.diff = t.file.CheckDeterminism(t.seed, o)
	if t.diff != nil {
		t.changes = capability.DescribeChanges(o.Subject.Capabilities().RealFiles, began)
	}
}

// checkDeterminismFlags refuses the flags that --check-determinism would ignore, because it gives no verdict on a run.
func (f *runFlags) checkDeterminismFlags() error {
	given := map[string]bool{
		"json": f.json, "junit": f.junit.Given, "reports": f.reports.Wanted(), "coverage": f.coverage,
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if f.determinism && given[name] {
			return fmt.Errorf("--check-determinism cannot be combined with --%s", name)
		}
	}
	return nil
}

// checkDeterminism executes every run twice, in parallel batches, and stops at the first run that differs.
func checkDeterminism(ctx context.Context, s console.Streams, jobs []scenarios.Job, total uint64, f *runFlags) error {
	p := console.NewProgress(s, total)
	defer p.Stop()
	options := f.options
	options.Canceled = ctx.Err
	for batch := range batches(jobs, cmp.Or(f.workers.Value, runtime.GOMAXPROCS(0))) {
		var done sync.WaitGroup
		for i := range batch {
			t := &batch[i]
			done.Go(func() { t.compare(options) })
		}
		abandon.Do(ctx, done.Wait)
		if ctx.Err() != nil {
			break // interrupted runs stop at different events
		}
		for _, t := range batch {
			if t.trial.Fatal {
				p.Stop()
				s.Printf("cannot repeat %s with seed %d: %s\n", t.file.Path, t.seed, t.trial.Line())
				return console.Exit(console.ExitViolation)
			}
			if t.diff != nil {
				p.Stop()
				s.Printf("determinism: two runs of %s with seed %d differ: %v\n", t.file.Path, t.seed, t.diff)
				if t.changes != "" {
					s.Printf("  %s\n", t.changes)
				}
				s.Sayf("%s\n", p.Took(false))
				return console.Exit(console.ExitViolation)
			}
			p.Step(t.file.Scenario.Name, false)
		}
	}
	p.Stop()
	if p.Incomplete() {
		s.Printf("%s: incomplete, no difference so far\n", p.Took(true))
		return console.Exit(console.ExitInconclusive)
	}
	s.Printf("%s repeated, all identical event by event\n", phrase.Count(total, "run"))
	s.Sayf("%s\n", p.Took(false))
	if total == 0 {
		return console.Exit(console.ExitNothingRan)
	}
	return nil
}

// batches yields the runs of all jobs in order, n at a time. A batch is reused.
func batches(jobs []scenarios.Job, n int) iter.Seq[[]twice] {
	return func(yield func([]twice) bool) {
		batch := make([]twice, 0, n)
		for _, j := range jobs {
			seeds := j.Seeds
			if seeds == nil {
				seeds = j.File.Scenario.Seeds
			}
			for seed := range seeds.All() {
				batch = append(batch, twice{file: j.File, seed: seed})
				if len(batch) == n {
					if !yield(batch) {
						return
					}
					batch = batch[:0]
				}
			}
		}
		if len(batch) > 0 {
			yield(batch)
		}
	}
}
