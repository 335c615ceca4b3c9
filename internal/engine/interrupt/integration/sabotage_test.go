package integration_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/interrupt"
	"raftsim/internal/model/obligation"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func TestProbeThatReturnsEarlyIsNotShown(t *testing.T) {
	const text = "duration: 1s\ncluster: {nodes: 3}\nclients: {count: 1}\n" +
		"expect: [{interrupt: transfer, step: start, fault: isolate-target}]"
	whole, broken := scenariotest.Play(t, text, scenarios.Options{}), 0
	require.Equal(t, scenarios.Pass, whole.Verdict, whole.Line())
	essential := interrupt.EssentialProbes()
	for _, name := range interrupt.ProbeNames() {
		if whole.Obligations.Find(obligation.Probe, name).State != obligation.Shown {
			require.NotContains(t, essential, name)
			continue
		}
		broken++
		t.Run(name, func(t *testing.T) {
			t.Cleanup(interrupt.SkipProbe(name))
			r := scenariotest.Play(t, text, scenarios.Options{})
			require.True(t, r.Obligations.Find(obligation.Probe, name).IsGap())
			require.Equal(t, slices.Contains(essential, name), r.Verdict == scenarios.Inconclusive, r.Line())
		})
	}
	require.Greater(t, broken, len(essential))
}
