package main_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios/subject/server"
)

func TestTimerBugsFailOnlyIfTheyCostProgress(t *testing.T) {
	t.Parallel()
	const postponed, staleAppend = "progress/outdated-leader-postpones-election", "-bug=stale-append-resets-timer"
	file := buildServer(t)
	for i, c := range []struct{ flags, rule, failure, warning string }{
		{staleAppend, rule.Heartbeats, postponed, ""},
		{staleAppend + " -quirk=prevote", rule.Heartbeats, postponed, ""},
		{staleAppend + " -quirk=one-in-flight", rule.Heartbeats, "", "late but not prevented"},
		{staleAppend + " -quirk=checkquorum", rule.Heartbeats, "", ""},
		{"-quirk=one-in-flight", rule.Heartbeats, "", ""},
		{"-bug=stale-snapshot-resets-timer", rule.Snapshots, postponed, ""},
		{"-bug=stale-snapshot-installed", rule.Snapshots, "monotonic/snapshot-from-earlier-term", ""},
		{"-option=chunks -bug=chunk-keeps-timer", rule.SnapshotRecovery, "progress/campaigns-during-snapshot", ""},
		{"-option=chunks", rule.SnapshotRecovery, "", ""},
		{"-option=pre-vote-resets-timer -quirk=prevote", "failover", "", "for a refused pre-vote"},
	} {
		t.Run(c.flags, func(t *testing.T) {
			if i > 0 {
				tier.Require(t, tier.CI)
			}
			under, err := server.Open(file, strings.Fields(c.flags)...)
			require.NoError(t, err)
			for seed := uint64(1); seed <= *matrixSeeds; seed++ {
				r := runRule(t, under, c.rule, seed)
				require.Equal(t, c.failure, r.ID, "%s: %s", r.Line(), &r.Rules[0])
				require.Contains(t, r.Rules[0].Warning, c.warning)
				require.Equal(t, c.warning == "", r.Rules[0].Warning == "", r.Rules[0].Warning)
			}
		})
	}
}
