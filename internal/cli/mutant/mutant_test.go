package mutant

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
)

func TestReplayLinesCarryTheMutant(t *testing.T) {
	r := &scenarios.Result{File: "x.yaml", Seed: 7}
	for argument, want := range map[string]string{
		"":                 "raftsim replay x.yaml --seed 7",
		"quorum-third":     "raftsim replay x.yaml --seed 7 --mutant quorum-third",
		"../my/own.mutant": "raftsim replay x.yaml --seed 7 --mutant ../my/own.mutant",
		"my own.mutant":    "raftsim replay x.yaml --seed 7 --mutant 'my own.mutant'",
		"it's.mutant":      `raftsim replay x.yaml --seed 7 --mutant 'it'\''s.mutant'`,
	} {
		f := Flag{argument: argument}
		require.Equal(t, want, f.Replay(r).String())
	}
}
