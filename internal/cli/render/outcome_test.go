package render

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
)

func TestFaultSummarySaysThatItIsIncomplete(t *testing.T) {
	var faults []scenarios.Fault
	for _, kind := range []string{"crash", "wipe", "disk", "rot", "upgrade"} {
		faults = append(faults, scenarios.Fault{Kind: kind, Fired: 1})
	}
	const first = "injected 1 crash, 1 wiped disk, 1 disk fault and 1 damaged file"
	require.Equal(t, first, whatWentWrong(faults[:4]))
	require.Equal(t, first+", among other faults", whatWentWrong(faults))
}
