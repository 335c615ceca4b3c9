package verdict_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/sim"
)

// The tests of this file break one part of raftsim or of the subject at a time, and require that the result says so.
// Package interrupt does the same for the probes, and package server for the decoder.

const sabotageSeeds = 8

// thorough has one of each kind of obligation, and shows them all.
const thorough = `duration: 3s
cluster: {nodes: 3}
clients: {count: 2, rate: 20/s, timeout: 200ms}
timeline:
  - {during: 1s..1500ms, crash: leader}
  - {during: 2s..2200ms, pause: follower}
expect:
  - always: safety
  - history: linearizable
  - {by: 900ms, leader: elected}
  - {during: 0s..3s, commits: "> 5"}
  - {by: end, leader: elected}
  - {by: end, replicas: identical}
  - {by: end, members: [n1, n2, n3]}
  - failover: "< 2s"
  - liveness: core
  - audit
  - rule: majority-commits
  - {interrupt: write, step: end, fault: crash-all}
`

// assessed returns the outcome of one run as a command would, and the gaps that it would print.
func assessed(f scenarios.File, seed uint64, o scenarios.Options) (obligation.Outcome, []string) {
	a, r := assess.New(assess.TestsOf(f), nil), f.Run(seed, o)
	a.Add(&r)
	gaps := slices.Concat(a.Account().CheckGaps().Lines(), a.Account().Effects(nil))
	if r.Property != "" {
		gaps = append(gaps, r.Line())
	}
	return a.Decide().Outcome, gaps
}

func TestUnsabotagedRunIsAPlainPass(t *testing.T) {
	for seed := range uint64(sabotageSeeds) {
		outcome, gaps := assessed(scenariotest.Parse(t, thorough), seed, scenarios.Options{})
		require.Equal(t, obligation.Pass, outcome, "seed %d: %v", seed, gaps)
		require.Empty(t, gaps, "seed %d", seed)
	}
}

func TestSabotagedCheckIsNoPass(t *testing.T) {
	f := scenariotest.Parse(t, thorough)
	for seed := range uint64(sabotageSeeds) {
		sabotages := verdict.Sabotages(rand.New(rand.NewPCG(seed, 0)).IntN)
		for _, name := range slices.Sorted(maps.Keys(sabotages)) {
			done := false
			o := scenarios.Options{Each: func(r *scenarios.Run, _ *sim.Event) {
				if !done {
					done = true
					sabotages[name](r)
				}
			}}
			outcome, gaps := assessed(f, seed, o)
			require.Equal(t, obligation.Inconclusive, outcome, "%s, seed %d: %v", name, seed, gaps)
		}
	}
}

func TestFaultThatDoesNothingIsAGap(t *testing.T) {
	for seed := range uint64(sabotageSeeds) {
		f := scenariotest.Parse(t, thorough)
		entry := &f.Scenario.Timeline[seed%2]
		entry.Action = script.Restart{Nodes: entry.On} // they are running
		entry.Trigger = script.Trigger{Kind: script.At, From: entry.Trigger.From}
		_, gaps := assessed(f, seed, scenarios.Options{})
		require.Contains(t, fmt.Sprint(gaps), fmt.Sprintf("not tested: line %d: restart", entry.Position.Line))
	}
}

func TestSabotagedSubjectIsNoPass(t *testing.T) {
	dropsRequests := scenariotest.Breaking(scenariotest.Broken{
		OnRequest: func(*scenariotest.Broken, nodeenv.ClientID, *kv.Request) bool { return true },
	})
	opaque := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, env)
		return struct{ nodeenv.Process }{p}, err
	}
	hidesState := scenarios.Options{Boot: opaque}
	neverBoots := scenarios.Options{Start: func(w *sim.World) {
		for id := range raftdef.NodeID(3) {
			w.Crash(id + 1)
		}
	}}
	neverRuns := scenarios.Options{Start: func(w *sim.World) {
		for id := range raftdef.NodeID(3) {
			w.At(time.Nanosecond, func() { w.Pause(id + 1) })
		}
	}}
	const short = "duration: 2s\ncluster: {nodes: 3}\nclients: {count: 2, rate: 20/s, timeout: 200ms}\nexpect: "
	for name, o := range map[string]scenarios.Options{
		"clients get no answers": dropsRequests, "nodes never boot": neverBoots, "nodes never run": neverRuns,
	} {
		for _, expect := range []string{"[{history: linearizable}]", "[{downtime: < 1h}]", "[{latency: < 1h}]"} {
			for seed := range uint64(2) {
				outcome, gaps := assessed(scenariotest.Parse(t, short+expect), seed, o)
				require.NotEqual(t, obligation.Pass, outcome, "%s, %s: %v", name, expect, gaps)
			}
		}
	}
	for _, o := range []scenarios.Options{hidesState, neverBoots} {
		outcome, gaps := assessed(scenariotest.Parse(t, short+"[{always: safety}, {history: unchecked}]"), 1, o)
		require.Equal(t, obligation.Inconclusive, outcome, gaps)
	}
	outcome, gaps := assessed(scenariotest.Parse(t, short+"[{always: safety}]"), 1, hidesState)
	require.Equal(t, obligation.Pass, outcome, "the history is a check of safety")
	require.NotEmpty(t, gaps)
}

func TestPlanNeverShrinks(t *testing.T) {
	keys := func(r scenarios.Result) (all []obligation.Key) {
		for _, o := range r.Obligations {
			all = append(all, o.Key)
		}
		return all
	}
	f := scenariotest.Parse(t, thorough)
	planned := f.Run(1, scenarios.Options{StopAtEvent: 1})
	require.Greater(t, len(planned.Obligations), 30)
	require.False(t, planned.Obligations.Has(func(o obligation.Obligation) bool { return o.State != obligation.NotShown }))
	require.Equal(t, keys(planned), keys(f.Run(1, scenarios.Options{}))[:len(planned.Obligations)])
}

func TestAuditWhoseReadsFailIsNoPass(t *testing.T) {
	forgetful := scenariotest.Breaking(scenariotest.Broken{
		OnRequest: func(b *scenariotest.Broken, _ nodeenv.ClientID, q *kv.Request) bool {
			return b.Env.Now() > 2100*time.Millisecond && q.Op == kv.Get && q.Key == "k2"
		},
	})
	// The progress check does not wait for a leader in the last two.
	for _, text := range []string{"", "network: {loss: 25%}", "timeline: [{at: 1s, join: {nodes: n4, as: learner}}]"} {
		f := scenariotest.Parse(t, "duration: 2s\ncluster: {nodes: 3}\nclients: {count: 8, keys: 2}\nexpect: [audit]\n"+text)
		outcome, gaps := assessed(f, 1, forgetful)
		require.Equal(t, obligation.Inconclusive, outcome, "%s: %v", text, gaps)
		require.Contains(t, fmt.Sprint(gaps), "answered no read", text)
		outcome, gaps = assessed(f, 1, scenarios.Options{})
		require.Equal(t, obligation.Pass, outcome, "%s: %v", text, gaps)
	}
}
