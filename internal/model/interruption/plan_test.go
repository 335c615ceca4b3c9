package interruption

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEachRemainingLockSiteGetsOneStall(t *testing.T) {
	at := func(site string) Step {
		return Step{Name: "leader-locks-" + site, LockSite: site}
	}
	loaded := &Report{Steps: []Step{at("a"), at("b"), at("c")}}
	idle := &Report{Steps: []Step{{Name: Start}, at("b"), at("b")}}
	loaded.Backlog = 20
	require.Equal(t, []Trial{
		{Step: "leader-locks-b", Fault: Stall},
		{Step: "leader-locks-c", Fault: Stall, Backlog: 20},
	}, StallsBeyond([]string{"a"}, []*Report{loaded, idle}, StepKind.Locks))
}

func TestSendsAndUnlocksAreStalledDuringAWrite(t *testing.T) {
	steps := []Step{
		{Name: "leader-locks-in-f", LockSite: "a"}, {Name: "leader-unlocks-in-f", LockSite: "b"},
		{Name: "leader-dispatches-in-f", LockSite: "c"},
	}
	recordings := []*Report{{Steps: steps}, {Steps: steps}}
	recordings[0].Activity, recordings[1].Activity = Election, Write
	stalls, rest := ReserveStalls(recordings, true, 10)
	require.Equal(t, []Trial{
		{Activity: Write, Step: steps[2].Name, Fault: Stall}, {Activity: Write, Step: steps[1].Name, Fault: Stall},
	}, stalls)
	require.Equal(t, steps[:1], rest[0].Steps)
	require.Len(t, StallsBeyond(nil, recordings, StepKind.Locks), 1, "only locks add runs")
}
