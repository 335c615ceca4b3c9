package assess

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/interruption"
	"raftsim/scenarios"
)

func TestOnlyTestedStallsCountForTheirLockSites(t *testing.T) {
	a := &Assessment{Rows: []*Row{{}, {}}}
	require.Nil(t, a.lockSites())
	stall := interruption.Trial{Fault: interruption.Stall}
	for _, row := range a.Rows {
		for _, report := range []interruption.Report{
			{Steps: []interruption.Step{{LockSite: "a"}, {LockSite: "b"}, {LockSite: "c"}, {}}},
			{Trial: stall, StalledAt: "a", Tested: true},
			{Trial: stall, StalledAt: "b"},
			{Trial: stall, Tested: true}, // at a sync
		} {
			row.activity.add(&scenarios.Result{Interruption: &report})
		}
	}
	require.Equal(t, &LockSites{Found: 3, Stalled: 1}, a.lockSites())
}
