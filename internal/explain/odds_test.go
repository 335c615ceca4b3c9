package explain_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

// impatient has time for one election. Its vote splits if the selector picks n1 and n2: with seed 4, but not seed 1.
const impatient = `
duration: 2s
cluster: {nodes: 3, election_timeout: 500ms..1s, heartbeat: 50ms}
timeline: [{at: 160ms, timeout: n3}, {at: 160ms, timeout: random(2)}]
expect:
  - by: 300ms
    leader: elected
`

func forwards(n int, do func(int)) {
	for i := range n {
		do(i)
	}
}

func backwards(n int, do func(int)) {
	for i := range n {
		do(n - 1 - i)
	}
}

// A split vote is bad luck until the votes are cast: from then on every future fails.
func TestOdds(t *testing.T) {
	f := scenariotest.Parse(t, impatient)
	r := f.Run(4, scenarios.Options{})
	require.Equal(t, "leader-elected", r.Property)
	moments := 0
	odds := f.Again(&r, scenarios.Options{}).Odds(12, forwards, func() { moments++ })
	require.Less(t, odds.Chances[0].Failed, 6, "from the beginning most futures are well")
	require.Less(t, odds.Before, 12)
	require.NotZero(t, odds.Certain)
	require.Less(t, odds.Certain, r.Events)
	require.Equal(t, 12, odds.Chances[len(odds.Chances)-1].Failed)
	require.Greater(t, odds.After, odds.Before)
	require.Regexp(t, `^the odds rise most at event \d+: .* forces an election timeout on n1 and n2$`, odds.String())
	require.Less(t, moments, 40)
	require.Equal(t, odds, f.Again(&r, scenarios.Options{}).Odds(12, backwards, func() {}))
}

func TestARunThatPassesHasNoOdds(t *testing.T) {
	f := scenariotest.Parse(t, impatient)
	r := f.Run(1, scenarios.Options{})
	require.Empty(t, r.Property)
	require.Nil(t, f.Again(&r, scenarios.Options{}).Odds(2, forwards, func() {}))
}
