package main_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

func TestGeneratedAuditWritesWhatTheSurveyFound(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	under, err := server.Open(buildServer(t), "-snapshot-every=128")
	require.NoError(t, err)
	run := func(writes int) scenarios.Result {
		text := fmt.Sprintf("duration: 2s\ncluster: {nodes: 3}\nexpect: [{audit: all, snapshot_writes: %d}]", writes)
		r := scenariotest.Play(t, text, scenarios.Options{Subject: under})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		return r
	}
	require.Zero(t, run(62).SnapshotsSent)

	generated, err := scenarios.LoadFor(under, scenarios.Fuzz)
	require.NoError(t, err)
	var audit script.Audit
	for seed := uint64(1); seed < 100 && audit.SnapshotWrites == 0; seed++ {
		expect := generated.For(under, seed).Expect
		audit, _ = expect[len(expect)-1].Want.(script.Audit)
	}
	require.Less(t, audit.SnapshotWrites, 300)
	require.Positive(t, run(audit.SnapshotWrites).SnapshotsSent)
}

// Without snapshots, this Raft saves its whole log for each write, so the cost of the writes grows with their square.
func TestAuditStopsWritesThatGetTooExpensive(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	under, err := server.Open(buildServer(t), "-snapshot-every=0")
	require.NoError(t, err)
	const text = `
duration: 2s
cluster: {nodes: 3}
clients: {count: 1, rate: 2/s, value_size: 1000B}
expect: [{audit: all, snapshot_writes: 1550}]`
	r := scenariotest.Play(t, text, scenarios.Options{Subject: under})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Less(t, r.Ops, uint64(600))
	require.Contains(t, strings.Join(r.NotExercised, "\n"), "more would exceed the limit of system calls")
}
