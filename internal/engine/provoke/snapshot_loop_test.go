package provoke

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/sim"
)

func TestOnlyALastingSnapshotLoopEndsAWait(t *testing.T) {
	const timeout = time.Second
	var l snapshotLoop
	require.False(t, l.endless(0, 0, 10*timeout, timeout))
	require.False(t, l.endless(0, 500, 11*timeout-1, timeout), "it has just begun")
	require.False(t, l.endless(0, loopInstalls-1, 20*timeout, timeout), "it is slow, and so cheap")
	require.True(t, l.endless(0, 500, 11*timeout, timeout))
	require.False(t, l.endless(500, 500, 30*timeout, timeout), "a hold has stopped it")
}

func TestViolationIsReportedAfterASnapshotLoop(t *testing.T) {
	d := newStory().driver(t)
	d.world, d.RunUntil = sim.New(sim.Config{}), func(time.Duration) bool { return false }
	d.watch.Attach(d.world)
	d.loop.endedWait = true
	d.fail(grantedEarlierTerm, failure.Fields{Node: 1, Peer: 2})
	require.NotNil(t, d.watch.Finding())
	require.Equal(t, grantedEarlierTerm.Code, d.watch.Finding().Code)
}
