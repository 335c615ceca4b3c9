package main_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/hosts/server"
	"raftsim/scenarios"
)

func TestAuditWritesUntilASnapshotIsSent(t *testing.T) {
	under, err := server.Open(buildServer(t), "-snapshot-every=128")
	require.NoError(t, err)
	run := func(writes int) scenarios.Result {
		text := fmt.Sprintf("duration: 2s\ncluster: {nodes: 3}\nexpect: [{audit: all, snapshot_writes: %d}]", writes)
		r := scenariotest.Play(t, text, scenarios.Options{Subject: under})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		return r
	}
	require.Zero(t, run(62).SnapshotsSent)

	r := run(1550)
	require.Positive(t, r.SnapshotsSent)
	require.Less(t, r.Ops, uint64(400), "the longest absence is not needed")
}
