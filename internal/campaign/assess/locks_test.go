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

func TestEachRemainingLockSiteGetsOneStall(t *testing.T) {
	at := func(site string) interruption.Step {
		return interruption.Step{Name: "leader-locks-" + site, LockSite: site}
	}
	loaded := &interruption.Report{Steps: []interruption.Step{at("a"), at("b"), at("c")}}
	idle := &interruption.Report{Steps: []interruption.Step{{Name: interruption.Start}, at("b"), at("b")}}
	loaded.Backlog = 20
	require.Equal(t, []interruption.Trial{
		{Step: "leader-locks-b", Fault: interruption.Stall},
		{Step: "leader-locks-c", Fault: interruption.Stall, Backlog: 20},
	}, stallsBeyond([]string{"a"}, []*interruption.Report{loaded, idle}))
}

func TestSendsAndUnlocksAreStalledDuringAWrite(t *testing.T) {
	steps := []interruption.Step{
		{Name: "leader-locks-in-f", LockSite: "a"}, {Name: "leader-unlocks-in-f", LockSite: "b"},
		{Name: "leader-dispatches-in-f", LockSite: "c"},
	}
	recordings := []*interruption.Report{{Steps: steps}, {Steps: steps}}
	recordings[0].Activity, recordings[1].Activity = interruption.Election, interruption.Write
	stalls, rest := splitUnguarded(recordings)
	require.Equal(t, []interruption.Trial{
		{Activity: interruption.Write, Step: steps[2].Name, Fault: interruption.Stall},
		{Activity: interruption.Write, Step: steps[1].Name, Fault: interruption.Stall},
	}, stalls)
	require.Equal(t, steps[:1], rest[0].Steps)
	require.Len(t, stallsBeyond(nil, recordings), 1, "only locks add runs")
}
