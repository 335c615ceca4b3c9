package scenariotest

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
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
