package retest

import (
	"fmt"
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
		if file.Scenario.Name != "leader-failure" { // its copy is the user's file, which has to show more
			require.EqualValues(t, r.Runs+1, runs, "%s: only the check of determinism repeats a run", file.Path)
		}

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

func TestKeptTestHasTheExpectationThatItNeeds(t *testing.T) {
	const isolated = "{at: 0s, partition: [n4, [n1, n2, n3]]}"
	for _, c := range []struct{ duration, timeline, added string }{
		{"10ms", "", ""},
		{"10ms", "{at: 0s, crash: [n1, n2]}", "liveness"},
		{"3s", "{at: 0s, crash: [n1, n2]}", "first_leader"},
		{"3s", "{at: 1s, crash: [n1, n2]}", "liveness"},
		{"3s", "{at: 1s, wipe: [n1, n2]}", "commits"},
		{"1s", isolated + ", {at: 900ms, join: n4}", "liveness"},
		{"2s", "{at: 1s, crash: [n1, n2]}, {at: 1s, remove: n1}", "liveness"},
	} {
		text := fmt.Sprintf("duration: %s\ntimeline: [%s]\nexpect: [{violates: election-safety}]", c.duration, c.timeline)
		x := New(savedFailure(t, savedID, text), Options{Keep: true})
		r := x.Finish(t.Context())
		require.Equal(t, Gone, r.Outcome, "%s: %s", text, r.Reason)
		paths, err := x.Keep(t.Context(), t.TempDir())
		require.NoError(t, err, text)
		kept, err := scenarios.Load(paths[0])
		require.NoError(t, err)
		require.Len(t, kept.Scenario.Expect, 1+min(len(c.added), 1), "%s", kept.Source)
		require.Contains(t, string(kept.Source), c.added)
		runner := assess.NewRunner(assess.Request{Tests: assess.TestsOf(kept), Strict: true})
		require.NoError(t, runner.Run(t.Context()))
		require.Equal(t, obligation.Pass, runner.Decide().Outcome, text)
	}
}

func TestKeepRefusesAStepThatNoRunCarriesOut(t *testing.T) {
	const text = "duration: 2s\ntimeline: [{at: 1s, for: 100ms, crash: n1}, {at: 1500ms, restart: n2}]"
	f := savedFailure(t, savedID, text)
	f.Examples[0].Faults = []string{"crash"}
	x := New(f, Options{Keep: true})
	r := x.Finish(t.Context())
	require.Equal(t, Gone, r.Outcome, r.Reason)
	_, err := x.Keep(t.Context(), t.TempDir())
	require.ErrorContains(t, err, "no run has carried out line 3: restart")
}
