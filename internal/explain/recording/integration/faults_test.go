package integration_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

func recordRun(t *testing.T, f scenarios.File, o scenarios.Options) *recording.Run {
	t.Helper()
	r := recording.NewRecorder(recording.Keep{})
	result := f.Run(1, r.Listen(o))
	require.Equal(t, scenarios.Pass, result.Verdict, result.Line())
	return &r.Run
}

// holdsOf returns the spells that show holds in a node's lane.
func holdsOf(r *recording.Run, id raftdef.NodeID) (spells []recording.Spell) {
	for _, s := range r.Spells {
		if s.Kind == recording.Impeded && s.Node == id {
			spells = append(spells, s)
		}
	}
	return spells
}

func TestHoldReachesTheLanesWhoeverInjectsIt(t *testing.T) {
	const from, to = time.Second, 1500 * time.Millisecond
	scripted := scenariotest.Parse(t, "duration: 2s\ntimeline: [{during: 1s..1500ms, hold: {from: all, to: n1}}]")
	inCode := scenarios.Options{Start: func(w *sim.World) {
		for _, peer := range []raftdef.NodeID{2, 3} {
			w.At(from, func() {
				hold := w.Hold(peer, 1)
				w.At(to, func() { w.Undo(hold) })
			})
		}
	}}
	for name, r := range map[string]*recording.Run{
		"timeline": recordRun(t, scripted, scenarios.Options{}),
		"code":     recordRun(t, scenariotest.Parse(t, "duration: 2s"), inCode),
	} {
		spells := holdsOf(r, 1)
		require.NotEmpty(t, spells, name)
		require.Contains(t, spells[0].Text, "messages held: from n", name)
		require.Equal(t, []time.Duration{from, to}, []time.Duration{r.Events[spells[0].From].At, r.Events[spells[0].To].At})
		require.Equal(t, from, r.Events[r.Actions[0].From].At, name)
	}
}

func TestEachFaultOfARuleHasARecordThatDescribesIt(t *testing.T) {
	f, err := scenarios.LoadFor(nil, "rules/only-voters")
	require.NoError(t, err)
	r, kinds := recordRun(t, f, scenarios.Options{}), map[string]bool{}
	for _, a := range r.Actions {
		if a.Fault != nil && !a.Fault.Steers() {
			kinds[a.Fault.Kind] = true
			require.Equal(t, a.Fault.Start.At, r.Events[a.From].At)
			require.Contains(t, r.Sentence(a.From), a.Fault.Text)
		}
	}
	require.True(t, kinds["hold"] && kinds["join"], kinds)
	require.NotEmpty(t, holdsOf(r, 1))
}

func TestNoHoldOutlastsItsRule(t *testing.T) {
	for _, name := range []string{"rules/up-to-date-logs", "rules/one-vote-per-term", "rules/previous-entry"} {
		f, err := scenarios.LoadFor(nil, name)
		require.NoError(t, err)
		for _, s := range holdsOf(recordRun(t, f, scenarios.Options{}), 1) {
			require.Greater(t, s.To, s.From, "%s: %s", name, s.Text)
		}
	}
}
