package integration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

// isLegal sees that no check takes what the shipped Raft does in a scenario for a violation, with any seed from first to last.
func isLegal(t *testing.T, first, last uint64, text string) {
	t.Helper()
	f := scenariotest.Parse(t, text)
	for seed := first; seed <= last; seed++ {
		r := f.Run(seed, scenarios.Options{})
		require.NotEqual(t, scenarios.Violation, r.Verdict, "seed %d: %s", seed, r.Detail)
	}
}
