package rules

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestJitterIsNoRandomness(t *testing.T) {
	const ms, runs = time.Millisecond, 200
	r := rand.New(rand.NewPCG(1, 2))
	below := func(d time.Duration) time.Duration { return time.Duration(r.Int64N(int64(d))) }
	warnings := func(timeout func(i int) time.Duration) (count int) {
		for range runs {
			var gaps []time.Duration
			for i := range jitterSamples {
				gaps = append(gaps, timeout(i)+below(6*ms)+below(6*ms))
			}
			if onlyJitter(gaps, 7*ms) {
				count++
			}
		}
		return count
	}
	require.Equal(t, runs, warnings(func(int) time.Duration { return 400 * ms }))
	require.Equal(t, runs, warnings(func(i int) time.Duration { return 400*ms + time.Duration(i/46)*90*ms }), "late ticks")
	require.Zero(t, warnings(func(int) time.Duration { return 300*ms + below(50*ms) }), "a narrow range")
	require.Zero(t, warnings(func(int) time.Duration { return (250*ms + below(150*ms)).Truncate(100 * ms) }), "slow polls")
}
