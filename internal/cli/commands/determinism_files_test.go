package commands

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
	"raftsim/sim"
)

type changedLibrary struct{}

func (changedLibrary) ChangedSince(time.Time) []string { return []string{"/lib/libx.so"} }

func TestRunsThatDifferNameChangedFiles(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	under := mine("v1")
	declared := under.Capabilities()
	declared.RealFiles, under.Declared = changedLibrary{}, &declared
	const want = "real files that changed in the meantime: /lib/libx.so"
	require.NotContains(t, mysim(t, under, "run", "--details", "calm.yaml", "--seeds", "1..2").out, want)

	under.Boot = flaky().Boot
	require.Contains(t, mysim(t, under, "run", "--details", "calm.yaml", "--seeds", "1..2").out, want)
	require.Contains(t, mysim(t, under, "run", "calm.yaml", "--seed", "1", "--check-determinism").out, want)
}

func TestRunEndsWhenAHookStopsTheSimulation(t *testing.T) {
	f, err := scenarios.Parse("calm.yaml", []byte(calm))
	require.NoError(t, err)
	r := f.Run(1, scenarios.Options{Each: func(r *scenarios.Run, e *sim.Event) {
		if e.ID == 20 {
			r.World().Stop()
		}
	}})
	require.Equal(t, scenarios.Stopped, r.Verdict)
}
