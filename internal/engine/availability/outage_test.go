package availability

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft/kv"
)

func TestOutageCountsForWritesWhileClientsWaitForReads(t *testing.T) {
	for led, want := range map[bool]time.Duration{false: 3 * time.Second, true: 0} {
		r := NewRecorder(3, 300*time.Millisecond)
		r.Log(0, true, false, 1)
		r.Begin(0, 1, kv.Put)
		r.End(time.Millisecond, 1, true)
		r.Begin(time.Second, 1, kv.Get)
		r.Log(time.Second, led, false, 1)
		r.Log(4*time.Second, true, false, 2)
		r.End(4*time.Second, 1, true)
		s := r.Summarize(5*time.Second, Run{Roles: true, Commits: true})
		require.Equal(t, 3*time.Second, s.Reads.Down)
		require.Equal(t, want, s.Writes.Down, "with a leader: %v", led)
	}
}
