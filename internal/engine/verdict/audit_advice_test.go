package verdict_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func TestAuditBlamesTightTimeoutsInsteadOfTheDisks(t *testing.T) {
	const scenario = "duration: 1s\nclients: {count: 1}\nexpect: audit\n" +
		"cluster: {nodes: 3, election_timeout: 150ms..300ms, heartbeat: 149ms}"
	r := scenariotest.Play(t, scenario, scenarios.Options{})
	gaps := r.Detail + strings.Join(r.NotExercised, "\n")
	require.Contains(t, gaps, "audit: with election_timeout 150ms..300ms")
	require.NotContains(t, gaps, "disks")
}
