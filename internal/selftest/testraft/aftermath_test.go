package main_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

func TestStateBehindASnapshotIsUsed(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildWithSnapshotAction(t)
	for _, c := range []struct{ bug, rule, want, situation string }{
		{"install-clears-vote", rule.Snapshots, "durable-promises/two-votes", "directly after the winner's snapshot"},
		{"empty-log-abstains", rule.SnapshotRecovery, "progress/no-", "directly after a compaction"},
	} {
		for seed := range nativetest.Seeds(t) {
			r := runRule(t, withFlags(t, file, "-option="+c.bug).Subject, c.rule, seed)
			require.Contains(t, r.ID, c.want, "%s, seed %d: %s", c.bug, seed, r.Line())
			r = runRule(t, withFlags(t, file).Subject, c.rule, seed)
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			require.Contains(t, fmt.Sprint(r.Rules[0].Situations), c.situation)
		}
	}
}

func TestSnapshotsAreRequestedWithoutAThreshold(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildWithSnapshotAction(t)
	correct := withFlags(t, file, "-snapshot-every=0").Subject
	broken := withFlags(t, file, "-snapshot-every=0", "-option=empty-log-abstains").Subject
	for seed := range nativetest.Seeds(t) {
		r := runRule(t, correct, rule.SnapshotRecovery, seed)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Positive(t, r.Rules[0].Count(rule.SnapshotOverState))
		require.Contains(t, runRule(t, broken, rule.SnapshotRecovery, seed).ID, "progress/no-")
		r = runTrial(t, correct, "snapshot", seed)
		require.True(t, r.Interruption.Tested, r.Interruption.Reason)
	}
}

func buildWithSnapshotAction(t *testing.T) string {
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	const action = `actions: {snapshot: [{method: POST, url: "http://{ip}:7000/admin/compact"}]}`
	require.NoError(t, os.WriteFile(file, append(text, action...), 0o600))
	return file
}

// The only snapshot is from before the logs diverge, so the follower must keep its later entries.
func TestSnapshotOfSharedEntriesLeavesTheLogAlone(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	o := withFlags(t, buildWithSnapshotAction(t), "-snapshot-every=0", "-option=probes-by-snapshot")
	f, err := scenarios.Parse("shared.yaml", []byte(`
name: shared
duration: 5s
cluster: {nodes: 3}
clients: {count: 1, rate: 5/s}
timeline: [{at: 4s, snapshot: all}]
expect: [{rule: snapshots}]
`))
	require.NoError(t, err)
	for seed := range nativetest.Seeds(t) {
		r := f.Run(seed, o)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Contains(t, r.Rules[0].String(), "the deposed leader accepted no snapshot")
	}
}
