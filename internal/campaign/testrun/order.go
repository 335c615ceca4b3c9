package testrun

import (
	"flag"
	"fmt"
	"slices"
	"testing"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/scenarios"
)

// FailingFirst tries the first seeds of all scenarios in turn, and moves the first scenario that fails to the front.
// Otherwise a bug that only a late scenario shows would wait for every seed of the earlier ones. The subtests count
// the runs that have passed, and repeat the others.
func (r *Runner) FailingFirst(t *testing.T, files []scenarios.File, seeds uint64) []scenarios.File {
	selectsAll := slices.ContainsFunc(runPatterns(), func(p pattern) bool {
		rest, admits := p.below(t.Name())
		return admits && len(rest) == 0
	})
	if !selectsAll || flag.Lookup("test.skip").Value.String() != "" || testing.Verbose() || r.Digest.Enough() {
		return files
	}
	files, failure := r.failingFirst(t, files, seeds)
	t.Cleanup(func() {
		if failure != "" && !t.Failed() {
			t.Errorf("a failure did not repeat, so the Raft is not deterministic: %s", failure)
		}
	})
	return files
}

func (r *Runner) failingFirst(
	t *testing.T, files []scenarios.File, seeds uint64,
) (_ []scenarios.File, failure string) {
	q := assess.Request{Known: r.Known, First: true, Exact: true}
	q.Simulate = r.shareRuns(func(assess.RunID) bool { return true })
	q.Sweep.Run, q.Sweep.Turns = Guarded(t, r.options()), true
	for _, f := range files {
		q.Tests = append(q.Tests, assess.Test{File: f, Seeds: f.Scenario.Seeds.First(seeds)})
	}
	campaign := assess.NewRunner(q)
	var failing []string
	campaign.Observer = observer{t: t, Each: func(_, counted *scenarios.Result) {
		if !triage.Failed(counted) {
			return
		}
		failing = append(failing, counted.File)
		failure = fmt.Sprintf("%s, seed %d: %s", counted.File, counted.Seed, describe(counted))
	}}
	if err := campaign.Run(r.deadline.ctx); err != nil {
		t.Error(err)
	}
	var first, rest []scenarios.File
	for _, f := range files {
		if slices.Contains(failing, f.Path) {
			first = append(first, f)
		} else {
			rest = append(rest, f)
		}
	}
	return append(first, rest...), failure
}

// shareRuns returns a function that makes a run, unless its pass was kept. It keeps the passes that keeps selects.
func (r *Runner) shareRuns(keeps func(assess.RunID) bool) assess.RunFunc {
	return func(f scenarios.File, seed uint64, o scenarios.Options) scenarios.Result {
		id := assess.RunID{Path: f.Path, Seed: seed}
		result, ok := r.takePassed(id)
		if !ok {
			result = f.Run(seed, o)
		}
		if result.Verdict == scenarios.Pass && keeps(id) {
			r.passed.Store(id, result)
		}
		return result
	}
}

func (r *Runner) takePassed(id assess.RunID) (scenarios.Result, bool) {
	kept, _ := r.passed.LoadAndDelete(id)
	result, ok := kept.(scenarios.Result)
	return result, ok
}
