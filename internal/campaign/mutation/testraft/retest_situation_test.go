package main_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/hosts/server"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

func TestBugBehindAHigherThresholdIsNotGone(t *testing.T) {
	tier.Require(t, tier.All)
	const bug = "last-term-compacted"
	file := buildServer(t)
	old, _ := failuresOf(t, file, rule.UpToDate, bug)
	require.Contains(t, triage.Situations(&old), revealing[bug][1])

	for threshold, want := range map[string]retest.Outcome{"100": retest.StillFails, "100000000": retest.Inconclusive} {
		under, err := server.Open(file, "-bug="+bug, "-snapshot-every="+threshold)
		require.NoError(t, err)
		scenario, err := scenarios.LoadFor(under, old.File)
		require.NoError(t, err)
		saved := &retest.Failure{Check: old.Property, Code: old.Code, Rate: retest.Rate{Failed: 3, Runs: 3}}
		saved.Examples = []retest.Example{{File: scenario, Situations: triage.Situations(&old)}}
		r := retest.Run(t.Context(), saved, retest.Options{Run: scenarios.Options{Subject: under}, Limit: 10})
		require.Equal(t, want, r.Outcome, r.Reason)
		if want == retest.Inconclusive {
			require.Contains(t, r.Reason, "the failure's situation arose in 0 of 10 runs")
		}
	}
}
