package main_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

const founderFails = `
name: founder-fails
duration: 8s
cluster: {nodes: 3}
clients: {count: 1, rate: 5/s}
timeline:
  - {during: 2s..7s, crash: leader}
expect:
  - {by: 400ms, leader: elected}
  - {during: 2s..7s, elections: ">= 1"}
`

func TestLeaderOfTermZeroIsReplaced(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	f, err := scenarios.Parse("founder.yaml", []byte(founderFails))
	require.NoError(t, err)
	for _, roles := range []string{"", "wire: none\nlog: {leader: 'leader of term (?P<term>\\d+)'}\n"} {
		require.NoError(t, os.WriteFile(file, []byte(string(text)+roles), 0o600))
		r := f.Run(1, withFlags(t, file, "-option=founder-leads"))
		require.Equal(t, scenarios.Pass, r.Verdict, "%s%s", roles, r.Line())
		require.Empty(t, r.Deviations)
	}
}
