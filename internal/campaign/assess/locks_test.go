package assess

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/util/lists"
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

// recordingWithUnlocks has that many unlocks, and more crashes than a plan has trials.
func recordingWithUnlocks(activity string, backlog, unlocks int) *interruption.Report {
	r := &interruption.Report{Trial: interruption.Trial{Activity: activity, Backlog: backlog}}
	for i := range unlocks {
		site := fmt.Sprint(activity, i)
		r.Steps = append(r.Steps, interruption.Step{
			Name: "leader-unlocks-in-" + site, Site: site, Lock: true, LockSite: site,
			Faults: []string{interruption.Stall},
		})
	}
	for i := range 100 {
		r.Steps = append(r.Steps, interruption.Step{
			Name: fmt.Sprint("leader-sends-entries-to-target.", i+1), Faults: []string{interruption.CrashAll},
		})
	}
	return r
}

func TestUnlocksGetUpToAFifthOfThePlan(t *testing.T) {
	const limit = 50
	for name, c := range map[string]struct {
		caps capability.Capability
		// write and election count the unlocks of those activities.
		write, election int
		// The other fields count the reserved stalls.
		lone, backlogged, elsewhere int
	}{
		"every site fits":                {write: 4, election: 2, lone: 4, backlogged: 4, elsewhere: 2},
		"only the sites of a write fit":  {write: 10, election: 30, backlogged: 10},
		"a write has too many sites":     {write: 11, election: 30},
		"a harness needs no backlog":     {caps: capability.Harnessed, write: 4, election: 2, lone: 4, elsewhere: 2},
		"a harness gets its whole share": {caps: capability.Harnessed, write: 11, election: 30, lone: 10},
	} {
		t.Run(name, func(t *testing.T) {
			recordings := []*interruption.Report{
				recordingWithUnlocks(interruption.Election, 0, c.election),
				recordingWithUnlocks(interruption.Write, 0, c.write),
				recordingWithUnlocks(interruption.Write, minBacklog, c.write),
			}
			s := activitySweep{Runner: &Runner{}, seed: 1}
			s.Effort, s.Sweep.Run.Subject = Normal, costlyRaft()
			s.subject().Declared.Have |= c.caps
			plan := s.planTrials(recordings, nil, limit)

			reserved := slices.Concat(interruption.Cross(recordings[0])[:c.elsewhere],
				interruption.Cross(recordings[1])[:c.lone], interruption.Cross(recordings[2])[:c.backlogged])
			require.Subset(t, plan, reserved)
			require.LessOrEqual(t, len(plan), limit)
			if c.caps == 0 {
				sample := interruption.Plan(recordings, nil, s.seed, limit-len(reserved))
				require.ElementsMatch(t, lists.AppendNew(sample, reserved...), plan)
			} else {
				require.ElementsMatch(t, reserved, plan[limit-len(reserved):])
			}
		})
	}
}
