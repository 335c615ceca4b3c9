package observe

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

func TestOnlyTheLeaderCanHaveAnnouncedACommit(t *testing.T) {
	f := &Finding{
		Property: script.Progress, Code: "not-committed", At: 9 * time.Second,
		Fields: failure.Fields{Stall: failure.StallUncommitted, Peer: 1, From: 5 * time.Second},
	}
	for _, c := range []struct {
		from    raftdef.NodeID
		at      time.Duration
		refutes bool
	}{{1, 8 * time.Second, true}, {1, 4 * time.Second, false}, {2, 8 * time.Second, false}} {
		ww := wireWatch{skipped: []skip{{wire.Skip{From: c.from, To: 3, OnlyTimers: true}, c.at}}}
		require.Equal(t, c.refutes, ww.refutation(f) != nil, c)
	}
}
