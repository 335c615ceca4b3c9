package commands

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/scenarios"
)

// A hunt ends with the code of the worst that it met: 0 says that every world passed.
func TestTheExitCodeOfAHunt(t *testing.T) {
	for _, c := range []struct {
		met  fuzz.Totals
		code Exit
	}{
		{fuzz.Totals{}, ExitNothingRan},
		{fuzz.Totals{Runs: 9}, ExitPass},
		{fuzz.Totals{Runs: 9, Inconclusive: 1}, ExitInconclusive},
		{fuzz.Totals{Runs: 9, Inconclusive: 1, Errors: 1}, ExitUsage},
		{fuzz.Totals{Runs: 9, Inconclusive: 1, Errors: 1, Violations: 1}, ExitViolation},
	} {
		require.Equal(t, c.code, CodeFor((&failures{Report: fuzz.Report{Totals: c.met}}).verdicts()), "%+v", c.met)
	}
}

func TestUnfinishedCampaignIsResumedUnlessItFailed(t *testing.T) {
	broken := map[scenarios.Verdict]uint64{scenarios.Pass: 2, scenarios.Violation: 1}
	unsettled := map[scenarios.Verdict]uint64{scenarios.Pass: 2, scenarios.Inconclusive: 1}
	require.EqualValues(t, ExitViolation, campaignCode(broken, true), "what was found is not to be looked for again")
	require.EqualValues(t, ExitUnfinished, campaignCode(unsettled, true))
	require.EqualValues(t, ExitInconclusive, campaignCode(unsettled, false))
}
