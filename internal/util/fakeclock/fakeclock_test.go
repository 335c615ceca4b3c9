package fakeclock

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestSleepAdvancesTheClock(t *testing.T) {
	const pause = 200 * 365 * 24 * time.Hour
	var before, after time.Time
	require.True(t, Run(func(c *Clock) {
		go func() { select {} }()
		before = time.Now()
		c.Sleep(pause)
		after = time.Now()
	}))
	require.Equal(t, 2000, before.UTC().Year())
	require.Equal(t, pause, after.Sub(before))
}

func TestPanicReachesTheCaller(t *testing.T) {
	require.PanicsWithValue(t, "bad", func() { Run(func(*Clock) { panic("bad") }) })
}

func TestStalledClockIsAbandoned(t *testing.T) {
	outside := make(chan struct{})
	defer close(outside)
	require.False(t, Run(func(c *Clock) {
		go func() { <-outside }()
		c.Sleep(time.Second)
	}))
}
