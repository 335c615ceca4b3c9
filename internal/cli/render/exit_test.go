package render

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
)

func campaignCode(totals fuzz.Totals, unfinished bool) console.Exit {
	return console.ExitOf(decideCampaign(console.Streams{}, &fuzz.Report{Totals: totals}, unfinished))
}

// A hunt ends with the code of the worst that it met: 0 says that every world passed.
func TestTheExitCodeOfAHunt(t *testing.T) {
	for _, c := range []struct {
		met  fuzz.Totals
		code console.Exit
	}{
		{fuzz.Totals{}, console.ExitNothingRan},
		{fuzz.Totals{Runs: 9}, console.ExitPass},
		{fuzz.Totals{Runs: 9, Inconclusive: 1}, console.ExitInconclusive},
		{fuzz.Totals{Runs: 9, Inconclusive: 1, Errors: 1}, console.ExitUsage},
		{fuzz.Totals{Runs: 9, Inconclusive: 1, Errors: 1, Violations: 1}, console.ExitViolation},
	} {
		require.Equal(t, c.code, campaignCode(c.met, false), "%+v", c.met)
	}
}

func TestUnfinishedCampaignIsResumedUnlessItFailed(t *testing.T) {
	broken := fuzz.Totals{Runs: 3, Violations: 1}
	unsettled := fuzz.Totals{Runs: 3, Inconclusive: 1}
	require.EqualValues(t, console.ExitViolation, campaignCode(broken, true),
		"what was found is not to be looked for again")
	require.EqualValues(t, console.ExitUnfinished, campaignCode(unsettled, true))
	require.EqualValues(t, console.ExitInconclusive, campaignCode(unsettled, false))
}
