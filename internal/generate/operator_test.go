package generate

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

var testLandmarks = []capability.Landmark{
	{Phase: capability.PhaseServing, Event: script.EventFileWrite, Match: "wal/*.wal", Count: 12},
	{Phase: capability.PhaseServing, Event: script.EventLog, Match: `saved "snapshot"`, Count: 1},
	{Phase: capability.PhaseServing, Event: script.EventAssertion, Match: "^log is compacted$", Count: 1},
	{Phase: capability.PhaseAction, Action: "defrag", Event: script.EventFileRename, Match: "snap/db", Count: 1},
	{Phase: capability.PhaseStop, Event: script.EventFileSync, Match: "snap/db", Count: 2},
	{Phase: capability.PhaseRecover, Event: script.EventFileRemove, Match: "wal/*.tmp", Count: 1},
}

func operatedSubject() *subject.Subject {
	under := serverSubject()
	under.Tolerates = []subject.Fault{subject.FaultAction, subject.FaultStop, subject.FaultUpgrade}
	under.Declared.Have |= capability.Operated
	under.Declared.Operator = &capability.Operator{
		Actions: []string{"defrag"}, Snapshot: "defrag", Upgrade: true, Landmarks: testLandmarks,
	}
	return under
}

// fitted returns generated scenarios for a subject, having checked that a saved one replays.
func fitted(t *testing.T, under *subject.Subject, faults Selection) (all []*script.Scenario) {
	t.Helper()
	for seed := range uint64(100) {
		s := Fit([]*script.Scenario{World(seed), Aimed(seed, 0)}[seed%2], seed, under, faults)
		saved, err := script.Read("saved.yaml", script.Format(s))
		require.NoError(t, err, "seed %d", seed)
		require.Equal(t, saved.Timeline, s.Timeline, "seed %d", seed)
		all = append(all, s)
	}
	return all
}

func injected(scenarios []*script.Scenario) (faults []subject.Fault) {
	for _, s := range scenarios {
		faults = append(faults, faultmodel.Injected(s)...)
	}
	return slices.Compact(slices.Sorted(slices.Values(faults)))
}

func TestGeneratedScenariosCrashAtEveryLandmark(t *testing.T) {
	scenarios := append(fitted(t, operatedSubject(), Selection{}),
		fitted(t, operatedSubject(), Selection{Only: []subject.Fault{"action", "crash", "stop"}})...)
	for _, l := range testLandmarks {
		require.True(t, slices.ContainsFunc(scenarios, func(s *script.Scenario) bool { return crashesAt(s, l) }), l)
	}
	require.Subset(t, injected(scenarios), []subject.Fault{"action", "stop", "upgrade"})
	require.NotContains(t, injected(scenarios), subject.FaultCorruption, "corruption is opt-in")
}

func crashesAt(s *script.Scenario, l capability.Landmark) bool {
	return slices.ContainsFunc(s.Timeline, func(e script.Entry) bool {
		await, _ := e.Action.(script.Await)
		return await.Event == l.Event && await.Match == l.Match && slices.ContainsFunc(s.Timeline, func(e script.Entry) bool {
			return e.Action.Verb() == "crash" && e.Trigger.After == await.Name && e.Trigger.Delay == 0
		})
	})
}

func TestOperationsFollowTheSelection(t *testing.T) {
	under := operatedSubject()
	for _, only := range []subject.Fault{"action", "stop", "upgrade", "crash", "pause"} {
		require.Equal(t, []subject.Fault{only}, injected(fitted(t, under, Selection{Only: []subject.Fault{only}})))
	}
	under.Declared.Operator = &capability.Operator{}
	faults := injected(fitted(t, under, Selection{}))
	require.Contains(t, faults, subject.FaultStop)
	require.NotContains(t, faults, subject.FaultAction)
	require.NotContains(t, faults, subject.FaultUpgrade)
	require.ErrorContains(t, Selection{Only: []subject.Fault{"upgrade"}}.Check(under), "has no upgrade command")
	require.ErrorContains(t, Selection{Only: []subject.Fault{"action"}}.Check(under), "has no actions")
	require.ErrorContains(t, Selection{Only: []subject.Fault{"stop"}}.Check(nil), "not a real server")
}

func TestGeneratedScenariosStallSyncedFiles(t *testing.T) {
	stalls := func(under *subject.Subject, faults Selection) (patterns []string) {
		for _, s := range fitted(t, under, faults) {
			for _, e := range s.Timeline {
				if disk, _ := e.Action.(script.SetDisk); disk.Stall != "" {
					require.True(t, e.Trigger.Ends())
					patterns = append(patterns, disk.Stall)
				}
			}
		}
		return slices.Compact(patterns)
	}
	under := operatedSubject()
	require.Equal(t, []string{"snap/db"}, stalls(under, Selection{}))
	require.Empty(t, stalls(under, Selection{Skip: []subject.Fault{subject.FaultSlowDisk}}))
	onlySlow := Selection{Only: []subject.Fault{subject.FaultSlowDisk}}
	require.Equal(t, onlySlow.Only, injected(fitted(t, under, onlySlow)))
}

func TestRotHitsTheListedFilesOfAMinority(t *testing.T) {
	under := operatedSubject()
	under.Tolerates, under.Declared.Operator.Rot = []subject.Fault{subject.FaultCorruption}, []string{"db"}
	total := 0
	for _, s := range fitted(t, under, Selection{}) {
		rots := 0
		for _, e := range s.Timeline {
			if rot, ok := e.Action.(script.RotDisk); ok {
				require.Equal(t, "**/db", rot.Files)
				rots++
			}
		}
		require.Less(t, 2*rots, s.Cluster.Nodes)
		total += rots
	}
	require.NotZero(t, total)
}
