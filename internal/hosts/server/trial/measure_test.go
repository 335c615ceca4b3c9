package trial

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios/subject"
)

// A heartbeat that is not below the timeout is discarded, and the assumed one gives false warnings.
func TestEstimatedTimeoutExceedsTheHeartbeat(t *testing.T) {
	const ms, heartbeat = time.Millisecond, 120 * time.Millisecond
	for shortest := heartbeat + ms; shortest < 300*ms; shortest += ms {
		timing := estimate(subject.Timing{}, []time.Duration{shortest, 400 * ms, 600 * ms}, heartbeat)
		require.Greater(t, timing.ElectionMin, heartbeat, shortest)
	}
}
