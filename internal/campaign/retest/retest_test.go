package retest

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
)

func TestParseRate(t *testing.T) {
	r, err := ParseRate("3/10")
	require.NoError(t, err)
	require.Equal(t, Rate{3, 10}, r)
	for _, text := range []string{"", "3", "0/10", "11/10", "-1/2", "1/2/3", "29%"} {
		_, err := ParseRate(text)
		require.Error(t, err, text)
	}
}

const failover = `
duration: 2s
clients: {count: 2, rate: 20/s}
timeline:
  - {during: 1s..1300ms, crash: leader}
expect:
  - always: safety
  - history: linearizable
`

func panicFailure(t *testing.T, scenario string) *Finding {
	example := Example{File: scenariotest.Parse(t, scenario), Seeds: []uint64{1}, Faults: []string{"crash"}}
	return &Finding{Check: "no-panic", Code: "panic", Rate: Rate{4, 10}, Examples: []Example{example}}
}

// panicsInOneOf makes n1 panic at its first boot in about one run of n.
func panicsInOneOf(n uint64) scenarios.Options {
	return scenarios.Options{Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if id == 1 && env.Now() == 0 && env.Draw("bug", n) == n-1 {
			panic("bug")
		}
		return replica.New(o)(id, env)
	}}
}

func TestPassingSeedIsNoFix(t *testing.T) {
	f, o := panicFailure(t, failover), Options{Run: panicsInOneOf(4)}
	e := &f.Examples[0]
	for e.File.Run(e.Seeds[0], o.Run).Verdict != scenarios.Pass {
		e.Seeds[0]++
	}
	r := Run(t.Context(), f, o)
	require.Equal(t, StillFails, r.Outcome)
	require.Greater(t, r.Runs, uint64(1))
	require.Equal(t, "no-panic", e.File.Run(r.Failed.Seed, o.Run).Property)
}

func TestFixedBuildIsGone(t *testing.T) {
	f := panicFailure(t, failover)
	for _, workers := range []int{1, 3} {
		r := Run(t.Context(), f, Options{Workers: workers})
		require.Equal(t, Result{Outcome: Gone, Needed: 29, Runs: 29, Provoked: 29, Account: r.Account}, r)
		require.EqualValues(t, 29, r.Account.Passed)
	}
}

func TestMissingSituationIsInconclusive(t *testing.T) {
	// No leader exists yet, so the crash has no effect.
	const ineffective = "duration: 100ms\ntimeline:\n  - {at: 1ms, crash: leader}\n"
	f := panicFailure(t, ineffective)
	r := Run(t.Context(), f, Options{})
	require.Equal(t, Inconclusive, r.Outcome)
	require.Contains(t, r.Reason, "the situation arose in 0 of 58 runs")

	f = panicFailure(t, "duration: 1s\n")
	f.Check, f.Code = "linearizability", ""
	r = Run(t.Context(), f, Options{})
	require.Equal(t, Inconclusive, r.Outcome)
	require.Contains(t, r.Reason, "linearizability was not checked")
}

func TestOtherFailureIsInconclusive(t *testing.T) {
	f := panicFailure(t, failover)
	f.Check, f.Code = "election-safety", "two-leaders"
	r := Run(t.Context(), f, Options{Run: panicsInOneOf(4)})
	require.Equal(t, Inconclusive, r.Outcome)
	require.Equal(t, "no-panic", r.Failed.Property)

	// A failure that is retested separately only takes runs away.
	r = Run(t.Context(), f, Options{Run: panicsInOneOf(4), Others: []Finding{*panicFailure(t, failover)}})
	require.Equal(t, Gone, r.Outcome, r.Reason)
	require.Less(t, r.Provoked, r.Runs)
}

func TestTooFewRunsAreInconclusive(t *testing.T) {
	f := panicFailure(t, failover)
	r := Run(t.Context(), f, Options{Limit: 20})
	require.Equal(t, Inconclusive, r.Outcome)
	require.True(t, r.OverLimit)

	ctx, cancel := context.WithCancel(t.Context())
	r = Run(ctx, f, Options{Workers: 1, Each: func(*Finding) { cancel() }})
	require.Equal(t, Inconclusive, r.Outcome)
	require.Equal(t, "interrupted after 1 of 29 runs", r.Reason)
}

func TestEveryExampleMustPass(t *testing.T) {
	// There are more examples than the failure's rate asks for runs, and only the last one has the fourth node.
	f := panicFailure(t, failover)
	f.Rate = Rate{100, 100}
	for range minRuns {
		f.Examples = append(f.Examples, f.Examples[0])
	}
	f.Examples[minRuns].File = scenariotest.Parse(t, failover+"cluster: {nodes: 4}\n")
	o := scenarios.Options{Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if id == 4 {
			panic("bug")
		}
		return replica.New(o)(id, env)
	}}
	r := Run(t.Context(), f, Options{Run: o})
	require.Equal(t, StillFails, r.Outcome)
	gone := r.Examples[0]
	require.Equal(t, Result{Outcome: Gone, Needed: minRuns, Runs: minRuns, Provoked: minRuns, Account: gone.Account}, gone)
	require.Equal(t, StillFails, r.Examples[minRuns].Outcome)
}

func TestRuleNeedsItsSituations(t *testing.T) {
	answer := func(r scenarios.Result, situations ...string) Result {
		f := panicFailure(t, failover)
		f.Examples[0].Situations = situations
		f.Check, f.Code, f.Rate = "election-safety", "", Rate{5, 5}
		trial := newTrial(f, &f.Examples[0], Options{})
		r.Verdict, r.Obligations, r.Elections = scenarios.Pass, append(checked(f.Check), r.Obligations...), 1
		for !trial.done() {
			trial.add(&r)
		}
		return trial.conclude()
	}
	e := rule.Evidence{Rule: rule.OneVote, Checkable: true, Reason: "no rival campaigned"}
	r := answer(scenarios.Result{Rules: []rule.Evidence{e}})
	require.Equal(t, Inconclusive, r.Outcome)
	require.Contains(t, r.Reason, "no rival campaigned")

	e.Saw("first", 1)
	e.Required = []rule.Requirement{{What: "first"}, {What: "second"}}
	r = answer(scenarios.Result{Rules: []rule.Evidence{e}})
	require.Equal(t, Inconclusive, r.Outcome)
	require.Contains(t, r.Reason, "only partly tested: 1 of 2 situations")

	e.Required[1].Futile = true
	run := scenarios.Result{
		Rules: []rule.Evidence{e}, Obligations: gaps(obligation.Exemption, "backlog", "commit-index-ignored"),
	}
	require.Equal(t, Inconclusive, answer(run).Outcome, "the failure may need any situation")
	r = answer(run, "first", "second")
	require.Equal(t, Inconclusive, r.Outcome)
	require.Equal(t, "the failure's situation arose in 0 of 20 runs, and 10 are needed: no second", r.Reason)
	require.Equal(t, Inconclusive, answer(scenarios.Result{}, triage.SnapshotSent).Outcome)
	require.Equal(t, Gone, answer(scenarios.Result{SnapshotsSent: 1}, triage.SnapshotSent).Outcome)

	r = answer(run, "first")
	require.Equal(t, Gone, r.Outcome)
	require.Len(t, r.Caveats, 2)
	require.Contains(t, r.Caveats[0], "only partly tested")
	require.Contains(t, r.Caveats[1], "commit-index-ignored")
}
