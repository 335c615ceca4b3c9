package main_test

import (
	"testing"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
)

func TestAddedEntryChangesNothingBeforeItsTime(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	f := scenariotest.Parse(t, `
duration: 2s
cluster: {nodes: 3}
clients: {count: 1, rate: 10/s}
timeline: [{at: 500ms..1900ms, for: 50ms, pause: random(1)}]`)
	scenariotest.CheckWhatIf(t, openMembers(t, "plain", ""), f, 1)
}

func TestCorrectServerSurvivesBranchesOfEachRule(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	scenariotest.CheckBranchesOfRules(t, openMembers(t, "plain", ""))
}
