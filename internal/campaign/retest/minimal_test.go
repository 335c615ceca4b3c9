package retest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
)

// panicsAtTimer is a node that panics when its first timer fires, so a scenario that ends before then passes.
type panicsAtTimer struct{ nodeenv.Process }

func (panicsAtTimer) Timer(nodeenv.TimerID) { panic("bug") }

func TestMinimalFileThatEndsEarly(t *testing.T) {
	const expect = "\nexpect: [{violates: election-safety}]"
	for scenario, caveat := range map[string]string{
		"duration: 10ms": "before a leader",
		"duration: 10ms\ntimeline: [{at: 0s, crash: [n1, n2]}]":                                    "before a leader",
		"duration: 1s\ntimeline: [{at: 0s, partition: [n4, [n1, n2, n3]]}, {at: 900ms, join: n4}]": "their join completes",
	} {
		for _, keep := range []bool{false, true} {
			r := Run(t.Context(), savedFailure(t, savedID, scenario+expect), Options{Keep: keep})
			require.Equal(t, Gone, r.Outcome, "%s: %s", scenario, r.Reason)
			require.Contains(t, r.Caveats[0], caveat)
		}
	}
	for scenario, reason := range map[string]string{
		"duration: 10ms\ntimeline: [{at: 0s, crash: [n1, n2]}]":                               "no leader was elected",
		"duration: 10ms\ntimeline: [{at: 1ms, crash: leader}]" + expect:                       "crash had no effect",
		"duration: 10ms\ntimeline: [{at: 0s, crash: [n1, n2]}, {at: 1ms, join: n4}]" + expect: "join had no effect",
	} {
		require.Contains(t, Run(t.Context(), savedFailure(t, savedID, scenario), Options{}).Reason, reason)
	}
}

func TestBuildThatElectsNoLeaderIsNoFix(t *testing.T) {
	o := Options{}
	o.Run.Elsewhere = func(path string, source []byte, seed uint64, _ scenarios.Options) scenarios.Result {
		file, err := scenarios.Parse(path, source)
		require.NoError(t, err)
		r := file.Run(seed, scenarios.Options{})
		r.Elections = 0
		return r
	}
	require.Contains(t, Run(t.Context(), savedFailure(t, savedID, minimal), o).Reason, "no leader was elected")
}

func TestFailureAfterTheEndOfAMinimalFileIsNoFix(t *testing.T) {
	o := Options{Keep: true}
	o.Run.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, env)
		return panicsAtTimer{p}, err
	}
	r := Run(t.Context(), savedFailure(t, "no-panic", "duration: 10ms\nclients: {count: 1, rate: 1000/s}\n"+
		"expect: [{violates: no-panic}]"), o)
	require.Equal(t, Inconclusive, r.Outcome)
	require.Contains(t, r.Reason, "fails after the end of the file")
}

func TestChangeMustGetAsFarAsInTheFailedRun(t *testing.T) {
	const isolatedJoiner = "duration: 1s\ntimeline: [{at: 0s, partition: [n4, [n1, n2, n3]]}, {at: 900ms, join: n4}]"
	file := savedFailure(t, savedID, isolatedJoiner).Examples[0].File
	r := file.Run(1, scenarios.Options{})
	record := Record{FailedRun: RunOf(&r, file, nil), File: file}
	e := record.example()
	require.Empty(t, e.missingFault(&r))
	e.unfinished = nil
	require.Equal(t, "the fault join had no effect", e.missingFault(&r))
}
