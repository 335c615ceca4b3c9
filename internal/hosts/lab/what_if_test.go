package lab_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/lab"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios/subject/server"
)

func TestCorrectLabSurvivesBranchesOfEachRule(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	under, err := server.OpenLab(t.Context(), lab.WriteSolution(t))
	require.NoError(t, err)
	scenariotest.CheckBranchesOfRules(t, under)
}
