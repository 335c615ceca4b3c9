package testrun

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/wire/check"
	"raftsim/scenarios"
)

func TestWarningIsLoggedOnceAndFailsNoTest(t *testing.T) {
	var replays []string
	c := Config{Commands: func(_ *testing.T, r *scenarios.Result) string {
		replays = append(replays, verdict.ReplayCommand(r).String())
		return replays[len(replays)-1]
	}}
	c.Options.Script = func(r *scenarios.Run) {
		r.At(time.Millisecond, func() { observe.Warn(r.Watch(), check.VoteForLeader, failure.Fields{Node: 1}) })
	}
	file, err := scenarios.Parse("x.yaml", []byte("name: x\nduration: 1s\nseeds: 1..2\n"))
	require.NoError(t, err)
	runner := New(t, c)
	for range 2 {
		runner.Run(t, assess.Test{File: file})
	}
	const want = "raftsim replay x.yaml --seed 1 --failure durable-promises/second-vote-for-leader"
	require.Equal(t, []string{want}, replays)
}
