package timeline_test

import (
	"slices"
	"testing"

	"raftsim/internal/selftest/scenariotest"
)

// The pairs with an action for servers run with the test Raft.
func TestEveryPairOfActionsComposes(t *testing.T) {
	t.Parallel()
	forServers := []string{"stop", "upgrade", "run"}
	scenariotest.CheckPairs(t, nil, 6, func(a, b scenariotest.PairAction) bool {
		return !slices.Contains(forServers, a.Verb()) && !slices.Contains(forServers, b.Verb())
	})
}
