package testrun

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/recall"
	"raftsim/scenarios"
)

func TestFailureIsKeptBeforeItIsRepeatedOrExplained(t *testing.T) {
	const text = "name: x\nduration: 1s\nseeds: 1\nexpect: [{by: 1ms, leader: elected}]\n"
	file, err := scenarios.Parse("x.yaml", []byte(text))
	require.NoError(t, err)
	var runner *Runner
	var duringLastRun *string
	c := Config{Commands: func(*testing.T, *scenarios.Result) string { return "" }}
	c.Options.Script = func(*scenarios.Run) { duringLastRun = runner.deadline.unrepeated.Load() }
	runner = New(t, c)
	runner.memory = &Memory{dir: t.TempDir(), program: func() string { return "mysim" }}
	campaign := runner.execute(t, assess.Request{Tests: []assess.Test{{File: file}}})
	require.NotNil(t, duringLastRun, "-timeout would print nothing if the repetition were stuck")
	require.Contains(t, *duringLastRun, "seed 1, not yet repeated")

	runner.remember(t, campaign)
	working, err := os.Getwd()
	require.NoError(t, err)
	require.Len(t, recall.OpenIn(runner.memory.dir, working, "mysim").Load().Findings, 1)
}
