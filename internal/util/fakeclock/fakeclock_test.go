package fakeclock

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const centuries = 200 * 365 * 24 * time.Hour

var start = time.Unix(1, 0)

func TestSleepAdvancesTheClock(t *testing.T) {
	require.NoError(t, Run(start, func(c *Clock) {
		require.False(t, c.HasGoroutines())
		go func() { select {} }()
		require.True(t, c.HasGoroutines())
		require.False(t, c.HasTimers())
		time.AfterFunc(time.Hour, func() {})
		require.True(t, c.HasTimers())
		slept, wakeups := c.Sleep(centuries, 2)
		require.Equal(t, 1, wakeups)
		require.Equal(t, centuries, slept)
		require.Equal(t, centuries, time.Since(start))
	}))
}

func TestTickerShortensSleepByItsPeriodAlone(t *testing.T) {
	for _, workPerTick := range []int{0, 500_000} {
		require.NoError(t, Run(start, func(c *Clock) {
			go func() {
				for range time.Tick(time.Second) {
					for range workPerTick {
					}
				}
			}()
			slept, wakeups := c.Sleep(centuries, 100)
			require.Equal(t, 131072*time.Millisecond, slept)
			require.Equal(t, 131, wakeups)
		}))
	}
}

func TestPanicReachesTheCaller(t *testing.T) {
	require.PanicsWithValue(t, "bad", func() { require.NoError(t, Run(start, func(*Clock) { panic("bad") })) })
}

func TestStalledClockIsAbandoned(t *testing.T) {
	t.Parallel()
	outside := t.Context().Done()
	err := Run(start, func(c *Clock) {
		go func() { <-outside }()
		c.Sleep(time.Second, 1)
	})
	require.ErrorContains(t, err, t.Name()+`.func1 stays in the state "chan receive"`)
}
