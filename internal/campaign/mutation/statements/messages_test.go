package statements

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/failure"
	"raftsim/scenarios"
)

// In the first second of this run, n1 leads term 1 and serves its client.
func TestFalseMessagesAndExperimentsAreFound(t *testing.T) {
	trace := Record(scenariotest.Parse(t, deposed), 1, scenarios.Options{})
	period := failure.Fields{From: 200 * time.Millisecond, To: 900 * time.Millisecond}
	require.Empty(t, trace.checkMessage("n1, which leads term 1", &period, int64(period.To)))
	for _, text := range []string{
		"n2, which leads term 1", "no node acts as leader", "n2 no longer hears from n1", "n2 rejects the appends of n1",
		"n2 is not seen to accept an append beyond entry 1", "served no write for 700ms", "n1 sends n2 nothing for 700ms",
		"no leader was ever elected", "no leader for 500ms from t=300ms", "3 elections ",
		"no write of the workload was acknowledged for 700ms from t=200ms", "n2 has not applied 5 of 5 committed entries",
	} {
		require.NotEmpty(t, trace.checkMessage(text, &period, int64(period.To)), text)
	}
	for text, holds := range map[string]bool{
		"no change: the commit index rises": true, "no change: the commit index does not rise": false,
		"a restart of n2: the commit index rises": false, "a new election, which n3 wins": false,
		"no change: n3 catches up": false,
	} {
		x := experiments{at: int64(1500 * time.Millisecond), lines: []string{text}, traces: []*Trace{trace}}
		require.Equal(t, holds, x.check(trace) == nil, text)
	}
}

func TestFalseNeedsAreFound(t *testing.T) {
	f, o := scenariotest.Parse(t, `duration: 3s
timeline:
- {at: 0s, timeout: n1}
- {at: 500ms, disk: {sync: 2ms}}
- {at: 1s, crash: n1}
expect: {during: 500ms..3s, leader: n1}`), scenarios.Options{}
	missed := f.Run(1, o)
	for text, holds := range map[string]bool{"`crash` in line 6": true, "`disk` in line 5": false, "no fault": false} {
		require.Equal(t, holds, checkNeeds(text, f, &missed, o) == nil, text)
	}
}
