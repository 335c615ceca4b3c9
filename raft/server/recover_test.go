package server

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
)

func TestRecoveredLogsShareNoIndex(t *testing.T) {
	const backup, entriesPerSecond = 1000, 900_000
	now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	highest := raft.Index(1e12) // of the lost cluster
	for k := range 200 {
		last := highest
		if k%2 == 0 {
			last = backup
		}
		start := recoveredIndex(last, now)
		require.Greater(t, start, highest)
		lifetime := []time.Duration{time.Second, time.Hour, 365 * 24 * time.Hour}[k%3]
		highest = start + raft.Index(lifetime/time.Second)*entriesPerSecond
		now = now.Add(lifetime)
	}
	require.Less(t, highest, raft.Index(1<<53))
}

func TestRecoveryWithAWrongClock(t *testing.T) {
	const lost = 1e11
	recovered := recoveredIndex(1000, time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC))
	for _, year := range []int{1970, 2029, 2400} {
		now, last := time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC), recovered
		starts := map[raft.Index]bool{}
		for range 1000 {
			starts[recoveredIndex(recovered, now)] = true
			next := recoveredIndex(last, now)
			require.Greater(t, next, last+lost)
			last = next
		}
		require.Greater(t, len(starts), 990, "recoveries from one backup differ")
		require.Less(t, last, raft.Index(1<<53))
	}
}
