package await_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/await"
)

type clock struct {
	now    time.Duration
	events []time.Duration
}

func (c *clock) Now() time.Duration { return c.now }

func (c *clock) Next() (time.Duration, bool) {
	for _, at := range c.events {
		if at > c.now {
			return at, true
		}
	}
	return 0, false
}

func TestUntil(t *testing.T) {
	const deadline, never = 25, 99
	for name, tc := range map[string]struct {
		poll, metAt, endAt time.Duration
		want               await.Outcome
		tested             []time.Duration
	}{
		"met at once":         {10, 0, never, await.Met, []time.Duration{0}},
		"met at the deadline": {10, 21, never, await.Met, []time.Duration{0, 10, 20, 25}},
		"expired":             {10, never, never, await.Expired, []time.Duration{0, 10, 20, 25}},
		"ended":               {10, never, 15, await.Ended, []time.Duration{0, 10}},
		"met at an event":     {await.EveryEvent, 5, never, await.Met, []time.Duration{0, 3, 7}},
		"events run out":      {await.EveryEvent, never, never, await.Expired, []time.Duration{0, 3, 7, 25}},
	} {
		t.Run(name, func(t *testing.T) {
			c := &clock{events: []time.Duration{3, 7, 30}}
			var tested []time.Duration
			run := func(to time.Duration) bool {
				c.now = to
				return to < tc.endAt
			}
			require.Equal(t, tc.want, await.Until(c, run, deadline, tc.poll, func() bool {
				tested = append(tested, c.now)
				return c.now >= tc.metAt
			}))
			require.Equal(t, tc.tested, tested)
		})
	}
}
