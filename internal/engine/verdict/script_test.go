package verdict_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

func scripted(t *testing.T, script func(*scenarios.Run)) scenarios.Result {
	return scenariotest.Play(t, "duration: 3s", scenarios.Options{Script: script})
}

func TestScriptedFaultsAreRecorded(t *testing.T) {
	var isolated, last raftdef.NodeID
	r := scripted(t, func(r *scenarios.Run) {
		require.Equal(t, raftdef.None, r.Leader())
		r.At(time.Second, func() {
			isolated = r.Leader()
			r.World().Partition([][]raftdef.NodeID{{isolated}})
		})
		r.OnEnd(func() { last = r.Leader() })
	})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.NotContains(t, []raftdef.NodeID{raftdef.None, isolated}, last)
	require.Equal(t, []scenarios.Fault{{Kind: "partition", Asked: 1, Fired: 1}}, r.AllFaults)
}

func TestFailfEndsTheRun(t *testing.T) {
	r := scripted(t, func(r *scenarios.Run) {
		r.OnEvent(func() {
			if r.Leader() != raftdef.None {
				r.Failf("term %d has a {leader}", r.Nodes()[r.Leader()-1].Term)
			}
		})
		r.OnEnd(func() { t.Error("OnEnd ran after a failure") })
	})
	require.Equal(t, scenarios.Violation, r.Verdict)
	require.Equal(t, "assertion/test-failed", r.ID)
	require.Regexp(t, `^term \d has a \{leader\}$`, r.Detail)
	require.Less(t, r.Virtual, time.Second)
	require.Empty(t, r.Replay()+r.Shrink(), "raftsim cannot run the script")

	r = scenariotest.Play(t, "duration: 1s", scenarios.Options{AtEnd: func(r *scenarios.Run) { r.Failf("late") }})
	require.Equal(t, "late", r.Detail)
}

func TestMistakesInAScriptAreErrors(t *testing.T) {
	oops := func() { panic("oops") }
	for want, script := range map[string]func(*scenarios.Run){
		"Options.Script panicked: oops": func(*scenarios.Run) { oops() },
		"Run.At panicked: oops":         func(r *scenarios.Run) { r.At(time.Second, oops) },
		"Run.OnEvent panicked: oops":    func(r *scenarios.Run) { r.OnEvent(oops) },
		"Run.OnEnd panicked: oops":      func(r *scenarios.Run) { r.OnEnd(oops) },
		"a step at 1m0s":                func(r *scenarios.Run) { r.At(time.Minute, oops) },
	} {
		r := scripted(t, script)
		require.Equal(t, scenarios.Error, r.Verdict, want)
		require.Contains(t, r.Detail, want)
	}
	r := scenariotest.Play(t, "duration: 1s", scenarios.Options{Observe: func(*scenarios.Run) { oops() }})
	require.Equal(t, "Options.Observe panicked: oops", r.Detail)
}
