package main_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// These tests cover correct designs that keep a situation from arising, unless the rule allows for them.

func withMembers(t *testing.T, flags ...string) scenarios.Options {
	text, err := os.ReadFile("members.yaml")
	require.NoError(t, err)
	file := buildServer(t)
	require.NoError(t, os.WriteFile(file, text, 0o600))
	return withFlags(t, file, flags...)
}

func TestRetainedLogDoesNotPreventSnapshots(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const scenario = "duration: 2s\ncluster: {nodes: 3}\nexpect: [{%s, snapshot_writes: 40}]"
	o := withMembers(t, "-option=keeps-log")
	for _, want := range []string{
		"rule: snapshots", "rule: snapshot-recovery", "interrupt: snapshot", "audit: all",
	} {
		t.Run(want, func(t *testing.T) {
			r := scenariotest.Play(t, fmt.Sprintf(scenario, want), o)
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			require.Positive(t, r.SnapshotsSent)
		})
	}
	// A joining node gets a snapshot in any case, so only the bug shows that the absent one did.
	o = withMembers(t, "-option=keeps-log", "-bug=install-ignores-members")
	for seed := range uint64(4) { // in about half of the runs, an old append overtakes the first snapshot
		r := runRule(t, o.Subject, "members-in-snapshots", seed+1)
		require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
	}
}

func TestReplyToTimeoutNowDoesNotHideAStaleLease(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	r := runRule(t, withMembers(t, "-option=successor-replies").Subject, "leases", 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	r = runRule(t, withMembers(t, "-option=successor-replies", "-bug=transfer-keeps-lease").Subject, "leases", 1)
	require.Contains(t, r.ID, "linearizability/", r.Line())
}
