package triage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
)

func TestOnlyGeneratedScenariosLoseTheirSeed(t *testing.T) {
	for name, want := range map[string]string{
		"fuzz": "fuzz", "fuzz-aimed": "fuzz-aimed", "fuzz-random": "fuzz", "fuzz-priority": "fuzz-priority",
		"fuzz-timeouts": "fuzz-timeouts", "fuzz-around:basic-election": "fuzz-around", "cases/election": "case-election",
	} {
		f, err := scenarios.Load(name)
		require.NoError(t, err)
		for seed := range uint64(4) {
			r := f.Run(seed+1, scenarios.Options{StopAtEvent: 1})
			require.NotEmpty(t, r.Generator, name)
			require.Equal(t, want, SymptomOf(&r).Scenario, name)
		}
	}
	f, err := scenarios.Parse("x.yaml", []byte("name: fuzz-3\nduration: 1ms\n"))
	require.NoError(t, err)
	require.Equal(t, "fuzz-3", SymptomOf(new(f.Run(3, scenarios.Options{}))).Scenario)
}
