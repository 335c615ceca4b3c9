package driver

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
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
	watch, err := observe.New(observe.Config{Scenario: &script.Scenario{Cluster: script.Cluster{Nodes: 3, Names: 3}}})
	require.NoError(t, err)
	d := &Driver{watch: watch, world: sim.New(sim.Config{})}
	d.RunUntil = func(time.Duration) bool { return false }
	d.watch.Attach(d.world)
	d.loop.endedWait = true
	d.FailAfterWait(LeaderSilent, failure.Fields{Node: 1, Peer: 2})
	require.Nil(t, d.watch.Finding(), "silence proves nothing")
	d.Fail(LeaderSilent, failure.Fields{Node: 1, Peer: 2})
	require.NotNil(t, d.watch.Finding())
	require.Equal(t, LeaderSilent.Code, d.watch.Finding().Code)
}
