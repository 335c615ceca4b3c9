package retest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/model/obligation"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func TestKeepRunsNoSeedAgain(t *testing.T) {
	files := []scenarios.File{scenariotest.Parse(t, failover), scenariotest.Parse(t, minimal)}
	for _, name := range []string{
		"leader-failure", "seed-1:fuzz", "seed-1:rules/one-vote-per-term", "seed-1:interrupt/write/start/isolate-leader",
	} {
		file, err := scenarios.Load(name)
		require.NoError(t, err)
		files = append(files, file)
	}
	for _, file := range files {
		f, runs := savedFailure(t, savedID, failover), 0
		f.Examples = []Example{{File: file, Seeds: []uint64{1}, Situations: []string{}}}
		x := New(f, Options{Workers: 1, Keep: true, Run: scenarios.Options{AtEnd: func(*scenarios.Run) { runs++ }}})
		r := x.Finish(t.Context())
		require.Equal(t, Gone, r.Outcome, "%s: %s", file.Path, r.Reason)
		paths, err := x.Keep(t.Context(), t.TempDir())
		require.NoError(t, err, file.Path)
		require.EqualValues(t, r.Runs+1, runs, "%s: only the check of determinism repeats a run", file.Path)

		kept, err := scenarios.Load(paths[0])
		require.NoError(t, err)
		runner := assess.NewRunner(assess.Request{Tests: assess.TestsOf(kept)})
		require.NoError(t, runner.Run(t.Context()))
		require.Equal(t, obligation.Pass, runner.Decide().Outcome, file.Path)
		require.Equal(t, r.Runs, runner.Summary.Runs)
		if file.Scenario.Violates() == "" {
			require.Equal(t, file.Run(1, scenarios.Options{}).Fingerprint, kept.Run(1, scenarios.Options{}).Fingerprint)
		}
	}
}

func TestKeepRefusesATestWithAnotherFailure(t *testing.T) {
	o := scripted(t, ended(scenarios.Violation, "durable-promises/two-votes"), passed(), "")
	o.Keep, o.Others = true, []Finding{{Check: "durable-promises"}}
	x := New(savedFailure(t, savedID, failover), o)
	require.Equal(t, Gone, x.Finish(t.Context()).Outcome)
	_, err := x.Keep(t.Context(), t.TempDir())
	require.ErrorContains(t, err, "the test would fail with")
}
