package main_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// Followers that never campaign leave the start-up check without a measurement, as does a crash in its first failover.
func TestAssumedTimeoutsLimitNoTimer(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	f, err := scenarios.Parse("outage.yaml", []byte("name: outage\nduration: 15s\ntimeline: [{at: 3s, crash: leader}]"))
	require.NoError(t, err)
	r := f.Run(1, withFlags(t, file, "-bug=no-failover"))
	require.NotEmpty(t, r.Deviations)
	require.NotContains(t, r.Exemptions, "timers-hidden")

	undeclared := strings.Replace(string(text), "election_timeout:", "#", 1)
	require.NoError(t, os.WriteFile(file, []byte(undeclared), 0o600))
	r = f.Run(1, withFlags(t, file, "-bug=no-failover"))
	require.Equal(t, "progress", r.Property, r.Line())
	require.Empty(t, r.Deviations)
	require.Contains(t, r.Exemptions, "timers-hidden")
}
