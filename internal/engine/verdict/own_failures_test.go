package verdict_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// withTap returns the options for tapped nodes that ignore a message if a function with access to the tap says so.
func withTap(ignore func(*wire.Tap, *raftdef.Message) bool) scenarios.Options {
	var world *sim.World
	o := scenariotest.OnTheWire(func(m *raftdef.Message) bool {
		return ignore(world.Process(m.To).(wire.Source).WireTap(), m)
	})
	o.Start = func(w *sim.World) { world = w }
	return o
}

func TestPanicBelongsToTheCodeThatRaisedIt(t *testing.T) {
	const scenario = "duration: 2s\nclients: {count: 0}"
	r := scenariotest.Play(t, scenario, withTap(func(tap *wire.Tap, _ *raftdef.Message) bool {
		tap.Sent(nil)
		return false
	}))
	require.Equal(t, scenarios.Error, r.Verdict, r.Line())
	require.Contains(t, r.Detail, "a bug in raftsim")

	for have, want := range map[capability.Capability]scenarios.Verdict{
		0: scenarios.Violation, capability.Sandboxed: scenarios.Error,
	} {
		o := scenariotest.OnTheWire(func(*raftdef.Message) bool { panic("elsewhere") })
		o.Subject.Declared.Have |= have
		require.Equal(t, want, scenariotest.Play(t, scenario, o).Verdict)
	}
}

func TestSkippedTrafficGivesNoViolationByAbsence(t *testing.T) {
	for lost, want := range map[raftdef.MessageKind]scenarios.Verdict{0: scenarios.Pass, raftdef.MsgVoteReply: scenarios.Error} {
		r := scenariotest.Play(t, "duration: 2s\nclients: {count: 0}", withTap(func(tap *wire.Tap, m *raftdef.Message) bool {
			tap.Skipped(wire.Skip{From: m.From, To: m.To, Reason: "d.star began to return None"})
			return m.Kind == lost
		}))
		require.Equal(t, want, r.Verdict, r.Line())
		require.Equal(t, lost != 0, strings.Contains(r.Detail, "d.star began to return None"))
	}
}

func TestSkippedTrafficOfOtherNodesCompletesNoMajority(t *testing.T) {
	for receiver, want := range map[raftdef.NodeID]string{1: "error", 2: "election-safety/minority-leader"} {
		r := scenariotest.Play(t, "duration: 2s\nclients: {count: 0}", withTap(func(tap *wire.Tap, _ *raftdef.Message) bool {
			tap.Skipped(wire.Skip{From: 3, To: receiver, Reason: "d.star began to return None"})
			tap.Sent(&wire.Message{Kind: wire.Heartbeat, From: 1, To: 2, Has: wire.HasTerm, Term: 50})
			return false
		}))
		require.Equal(t, want, r.ID, r.Line())
	}
}
