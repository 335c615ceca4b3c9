package observe

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
)

func TestOnlyTheLeaderCanHaveAnnouncedACommit(t *testing.T) {
	f := &Finding{
		Property: script.Progress, Code: "not-committed", At: 9 * time.Second,
		Fields: failure.Fields{Stall: failure.StallUncommitted, Peer: 1, From: 5 * time.Second},
	}
	for _, c := range []struct {
		from          raftdef.NodeID
		at, announced time.Duration
		refutes       bool
	}{
		{1, 8 * time.Second, 6 * time.Second, true},
		{1, 8 * time.Second, 7900 * time.Millisecond, false}, // decoded heartbeats still show the commit index
		{1, 4 * time.Second, 0, false},
		{2, 8 * time.Second, 0, false},
	} {
		w := &Watch{}
		w.Scenario = &script.Scenario{}
		w.Scenario.Cluster.ElectionTimeout.Max = 300 * time.Millisecond
		checker := &check.Checker{}
		checker.Dialect = &wire.Dialect{}
		w.wire = &wireWatch{w: w, check: checker, traffic: true, nodes: make([]wireNode, 4)}
		w.wire.nodes[c.from].AnnouncedAt = c.announced
		w.wire.skipped = []skip{{wire.Skip{From: c.from, To: 3, OnlyTimers: true}, c.at}}
		require.Equal(t, c.refutes, w.wire.refutation(f) != nil, c)
	}
}
