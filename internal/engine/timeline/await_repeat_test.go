package timeline_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
)

func TestRepeatCrashesEachNewLeader(t *testing.T) {
	f, err := scenarios.Parse("each.yaml", []byte(`
name: each
duration: 6s
timeline:
  - repeat: 3
    timeline:
      - {at: 0s, await: {name: winner, event: elected}}
      - {after: winner, for: 100ms, crash: node(winner)}
expect:
  - {restarts: "== 3", elections: ">= 4"}
`))
	require.NoError(t, err)
	for seed := range uint64(10) {
		r := f.Run(seed, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Equal(t, []string{"winner-round-1", "winner-round-2", "winner"}, r.Observed)
		require.Empty(t, r.NotExercised)
	}
}
