package scenariotest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/generate/cases"
	"raftsim/internal/model/script"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// CheckWhatIf adds each action to a scenario at a time that the seed chooses, and requires the same run up to there.
func CheckWhatIf(t *testing.T, under *subject.Subject, f scenarios.File, seed uint64) {
	sc, random := f.For(under, seed), sim.NewStream(seed, "what if")
	newNode := raftdef.NodeID(script.AllNodes(sc) + 1)
	for _, v := range script.Verbs() {
		at := 1 + time.Duration(random.Below(uint64(sc.Duration-time.Millisecond)))
		action := v.Key + ": " + v.Example
		switch {
		case v.Key == "join":
			action = fmt.Sprintf("join: %v", raftdef.NodeID(sc.Cluster.Names+1))
		case v.Key == "burst" && sc.Clients.Count == 0:
			continue
		case v.Has(script.Undoable):
			action += ", for: 1ms"
		}
		entry := fmt.Sprintf("{at: %v, %s}", at, action)
		branch, err := f.AddEntries(under, script.Setting{Key: script.NewEntry, Value: entry})
		require.NoError(t, err, entry)
		timeline := branch.For(under, seed).Timeline
		require.Len(t, timeline, len(sc.Timeline)+1, entry)
		require.Equal(t, at, timeline[len(timeline)-1].Trigger.From, entry)

		// A setting of all nodes also applies to one that is to join, so the trace has more parts then.
		o := scenarios.Options{Subject: under, StopAt: at - 1}
		want, wantPrint := traceWithout(f, seed, o, newNode)
		got, gotPrint := traceWithout(branch, seed, o, newNode)
		require.Equal(t, want, got, "%s, seed %d", entry, seed)
		if v.Key != "join" {
			require.Equal(t, wantPrint, gotPrint, "%s, seed %d", entry, seed)
		}
	}
}

// lateActions lists faults that a correct Raft survives. One without a `for` lasts until a test ends it.
var lateActions = []string{
	"crash: random(1)", "crash: leader, for: 300ms", "crash: all, for: 10ms", "crash: all", "restart: all",
	"pause: leader", "pause: random(2), for: 2s", "partition: [[n1], rest]", "cut: {from: leader}, for: 1s",
	"hold: {from: n2}, for: 1s", "heal: all", "timeout: follower", "timeout: all", "network: {loss: 30%}, for: 1s",
	"timeouts: {election: 2s..3s}", "timers: {late: 30ms}", "disk: full, on: n1, for: 100ms", "apply: 20ms, for: 1s",
	"remove: follower", "transfer: follower", "snapshot: all", "wipe: n1", "join: n9", "clock: {jump: 5ms}",
}

// CheckLateBranches branches the run of a correct subject after its duration. The seed chooses the events and the
// actions. Each branch must be the same run up to there, and must neither fail nor pass.
func CheckLateBranches(t *testing.T, under *subject.Subject, name string, seed uint64, branches int) {
	f, err := scenarios.LoadFor(under, name)
	require.NoError(t, err)
	var times []time.Duration
	var events []string
	// A fault of all nodes also applies to one that is to join, so the trace has more parts then.
	nodes := raftdef.NodeID(script.AllNodes(f.For(under, seed)))
	o := scenarios.Options{Subject: under, Trace: func(e *sim.Event) {
		if max(e.Node, e.From) <= nodes && e.Kind != sim.EventPartition {
			times = append(times, e.At)
			events = append(events, e.String())
		}
	}}
	r := f.Run(seed, o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	if len(events) == 0 {
		require.NotNil(t, r.Missed, "only a test that does not apply has no events")
		return
	}
	original, random := events, sim.NewStream(seed, name)
	first, _ := slices.BinarySearch(times, f.For(under, seed).Duration)
	last, _ := slices.BinarySearch(times, times[len(times)-1])
	moments := times[first:last]
	for range branches {
		at := moments[random.Below(uint64(len(moments)))] + 1
		before, _ := slices.BinarySearch(moments, at)
		entry := fmt.Sprintf("{at: %v, %s}", at, lateActions[random.Below(uint64(len(lateActions)))])
		branch, err := f.AddEntries(under, script.Setting{Key: script.NewEntry, Value: entry})
		require.NoError(t, err)
		branch, err = scenarios.LoadFor(under, branch.Path) // as the printed command does
		require.NoError(t, err)
		times, events = nil, nil
		r := branch.Run(seed, o)
		assert.Equal(t, scenarios.Inconclusive, r.Verdict, "%s, seed %d: %s\n%s", branch.Path, seed, r.Line(), r.Stack)
		assert.Contains(t, r.Detail, "the branch has added one", "%s, seed %d", branch.Path, seed)
		same, _ := slices.BinarySearch(times, at)
		assert.True(t, slices.Equal(original[:first+before], events[:same]), "%s, seed %d differs", branch.Path, seed)
	}
}

// CheckBranchesOfRules branches the tests of a [tier.Sample] of the rules once, for a subject whose runs are costly.
func CheckBranchesOfRules(t *testing.T, under *subject.Subject) {
	for _, name := range tier.Sample(t, cases.AllRulePaths(), 3) {
		t.Run(name, func(t *testing.T) { CheckLateBranches(t, under, name, 1, 1) })
	}
}

// traceWithout returns the fingerprint of a run, and its events except those that name a node.
func traceWithout(f scenarios.File, seed uint64, o scenarios.Options, id raftdef.NodeID) (events []string, _ uint64) {
	o.Trace = func(e *sim.Event) {
		if e.Node != id && e.From != id && e.Kind != sim.EventPartition {
			events = append(events, e.String())
		}
	}
	fingerprint := f.Run(seed, o).Fingerprint
	return events, fingerprint
}
