package lab_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/lab"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
	"raftsim/scenarios/suite"
)

func TestLabRunsInAGoTest(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	_, err := server.OpenLab(t.Context(), t.TempDir())
	require.Error(t, err)
	under, err := server.OpenLab(t.Context(), lab.WriteSolution(t))
	require.NoError(t, err)
	suite.Scenario(t, "cases/election", scenarios.Options{Subject: under})

	const deposed = "!ok || rf.currentTerm != args.Term {"
	_, err = server.OpenLab(t.Context(), lab.WriteCoded(t, deposed, deposed+"\nif ok { rf.GetState() }"))
	require.ErrorContains(t, err, "is blocked", "a scenario with one leader would pass")
}
