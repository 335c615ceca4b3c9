package testrun

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/crosscheck"
	"raftsim/raft/kv"
	"raftsim/scenarios"
)

func TestPreviewSubtestAndPorcupineShareRuns(t *testing.T) {
	f, err := scenarios.Parse("a", []byte("name: a\nduration: 1s\nseeds: 1..5\nclients: {count: 2, rate: 20/s}"))
	require.NoError(t, err)
	runs := 0
	runner := New(t, Config{Options: scenarios.Options{Script: func(*scenarios.Run) { runs++ }}})
	runner.CrossCheck(t)
	runner.failingFirst(t, []scenarios.File{f}, 1)
	runner.Run(t, assess.Test{File: f})
	require.Equal(t, 5+1, runs, "each seed once, and one again for determinism")
	require.Equal(t, &opinions{agreed: 1}, runner.opinions)
	require.EqualValues(t, 5, runner.all.Verdicts[scenarios.Pass])
}

func TestSecondOpinion(t *testing.T) {
	f, err := scenarios.Parse("a", []byte("name: a\nduration: 1s\nseeds: 1..3\nclients: {count: 2, rate: 20/s}"))
	require.NoError(t, err)
	runner := New(t, Config{})
	runner.CrossCheck(t)
	runner.Run(t, assess.Test{File: f})
	require.Equal(t, &opinions{agreed: 1}, runner.opinions)

	// The run's verdict does not cover this wrong read, which both checkers reject.
	r := f.Run(1, scenarios.Options{})
	r.History = &checker.History{}
	read := r.History.Call(1, &kv.Request{Op: kv.Get, Key: "k"}, 0)
	r.History.Return(read, kv.Result{Value: "x"}, time.Second)
	var o opinions
	require.NoError(t, o.add(&r, crosscheck.Budget))

	r.History.Begin("x") // only raftsim's checker sees this, which stands in for a bug
	require.ErrorContains(t, o.add(&r, crosscheck.Budget), "porcupine finds it not linearizable")
	require.NoError(t, o.add(&r, 0))
	require.Equal(t, opinions{agreed: 1, undecided: 1}, o)
}
