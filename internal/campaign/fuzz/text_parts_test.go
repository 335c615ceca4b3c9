package fuzz

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

func TestSavedFailureKeepsItsCommandsAsData(t *testing.T) {
	path := filepath.Join(t.TempDir(), "results.jsonl")
	log, err := Create(path, Header{Format: Format})
	require.NoError(t, err)
	p := &Played{Result: scenarios.Result{
		File: "my.yaml", Seed: 7, Verdict: scenarios.Violation, Property: "progress", Detail: "no leader",
	}}
	require.NoError(t, log.Record(p, DescribeFailure(p, func(c cmdline.Command) cmdline.Command {
		c.Subject = "--node program --seed 3" // a parser would take this for the run's scenario and seed
		return c
	})))
	require.NoError(t, log.Close())

	var saved Failure
	_, err = ReadFailures(path, func(f *Failure) { saved = *f })
	require.NoError(t, err)
	require.Equal(t, "my.yaml", SymptomOf(&saved).Path)
	require.Equal(t, "no leader", SymptomOf(&saved).Detail)
	SetScenario(&saved, "other.yaml")
	require.Equal(t, "raftsim shrink --node program --seed 3 other.yaml --seed 7 --failure progress", saved.Shrink)

	saved.Replay = "mysim replay own.yaml --seed 1"
	require.Equal(t, "own.yaml", ReplayOf(&saved).Scenario, "a caller's text replaces the value")
}
