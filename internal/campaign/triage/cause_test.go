package triage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/scenarios"
)

func TestSummaryNamesTheChecksAndCountsTheRest(t *testing.T) {
	var c SkippedChecks
	c.Add(&scenarios.Result{Checked: []string{"progress"}})
	require.Empty(t, c.Summary())
	require.Empty(t, c.Exemptions())
	c.Add(&scenarios.Result{
		Checked: []string{"election-safety", "progress"}, NotJudged: []string{"refinement: no log", "counts: no terms"},
		Exemptions: []string{"all-healed"},
	})
	c.Add(&scenarios.Result{NotJudged: []string{"refinement: no log"}})
	require.Equal(t, "checked: progress, election-safety; not checked: 2 more", c.Summary())
	require.Equal(t, []string{
		"not checked in 1 of 3 runs: counts: no terms", "not checked in 2 of 3 runs: refinement: no log",
	}, c.Skipped())
	require.Equal(t, "1 of 3 runs had all nodes healed instead of a bare quorum (all-healed)", c.Exemptions())
}

func TestNumberedCommandsHaveDifferentCauses(t *testing.T) {
	symptom := func(command string) Symptom {
		return Symptom{
			Verdict: scenarios.Violation, Check: "workload", Code: "command-failed", Fields: failure.Fields{Reason: command},
		}
	}
	first, second := symptom("serial_driver_1.sh"), symptom("serial_driver_2.sh")
	require.NotEqual(t, first.Cause(), second.Cause())
	known := parse(t, first.Cause().Entry())
	require.NotNil(t, known.Match(first))
	require.Nil(t, known.Match(second))
}
