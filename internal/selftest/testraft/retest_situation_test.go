package main_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subject/server"
)

func TestBugBehindAHigherThresholdIsNotGone(t *testing.T) {
	tier.Require(t, tier.CI)
	const bug = "last-term-compacted"
	file := buildServer(t)
	old, _ := failuresOf(t, file, rule.UpToDate, bug)
	require.Contains(t, triage.Situations(&old), revealing[bug][1])

	for threshold, want := range map[string]retest.Outcome{"100": retest.StillFails, "100000000": retest.Inconclusive} {
		under, err := server.Open(file, "-bug="+bug, "-snapshot-every="+threshold)
		require.NoError(t, err)
		scenario, err := scenarios.LoadFor(under, old.File)
		require.NoError(t, err)
		saved := &retest.Finding{Check: old.Property, Code: old.Code, Rate: retest.Rate{Failed: 3, Runs: 3}}
		saved.Examples = []retest.Example{{File: scenario, Situations: triage.Situations(&old)}}
		r := retest.Run(t.Context(), saved, retest.Options{Run: scenarios.Options{Subject: under}, Limit: 10})
		require.Equal(t, want, r.Outcome, r.Reason)
		if want == retest.Inconclusive {
			require.Contains(t, r.Reason, "the failure's situation arose in 0 of 10 runs")
		}
	}
}

// requireNotGone retests the failure that a bug causes in the plain server, on a variant in which the bug has survived
// a seed. That run must not count as evidence of a fix.
func requireNotGone(t *testing.T, under *subject.Subject, bug string, seed uint64) {
	old := runRule(t, openVariant(t, "-bug="+bug), revealing[bug][0], seed)
	if old.Verdict == scenarios.Pass {
		return // there is no failure to save
	}
	scenario, err := scenarios.LoadFor(under, old.File)
	require.NoError(t, err)
	saved := &retest.Finding{Check: old.Property, Code: old.Code}
	saved.Examples = []retest.Example{{File: scenario, Seeds: []uint64{seed}, Situations: triage.Situations(&old)}}
	r := retest.Run(t.Context(), saved, retest.Options{Run: scenarios.Options{Subject: under}, Limit: 1})
	require.Zero(t, r.Provoked, "the saved situations are %q", saved.Examples[0].Situations)
}

// A retest requires the situations that were saved with a failure, so the one that reveals the bug must be among them.
func TestFailureIsSavedWithItsRevealingSituation(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	bugs := slices.Sorted(maps.Keys(revealing))
	if !*matrix {
		bugs = append(tier.Sample(t, bugs, 1), "vote-counted-twice") // it fails in the trial for another situation
	}
	for _, bug := range bugs {
		t.Run(bug, func(t *testing.T) {
			under := openVariant(t, "-bug="+bug)
			for seed := range nativetest.Seeds(t) {
				r := runRule(t, under, revealing[bug][0], seed)
				if r.Verdict != scenarios.Pass && len(r.Rules) > 0 { // the fault-free start needs no situation
					require.Contains(t, triage.Situations(&r), revealing[bug][1], "seed %d", seed)
				}
			}
		})
	}
}
