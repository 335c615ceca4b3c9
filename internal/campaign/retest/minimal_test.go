package retest

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/model/rule"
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

// panicsAtVote is a node that panics when it is asked for a vote after the first election.
type panicsAtVote struct{ *replica.Replica }

func (p panicsAtVote) Receive(from raftdef.NodeID, m nodeenv.Message) {
	if rpc, ok := m.(*raftdef.Message); ok && rpc.Kind == raftdef.MsgRequestVote && rpc.RequestVote.LastIndex > 0 {
		panic("bug")
	}
	p.Replica.Receive(from, m)
}

// Without crashes, the test of this rule cannot bring about the situation with a restarted voter.
func TestShrunkRuleNeedsOnlyTheSituationsOfItsFailure(t *testing.T) {
	f, err := scenarios.Load("rules/up-to-date-logs:skip=crash")
	require.NoError(t, err)
	var o shrink.Options
	o.Runs = 50
	o.Run.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, env)
		return panicsAtVote{p.(*replica.Replica)}, err
	}
	m, err := shrink.Shrink(f, 1, o)
	require.NoError(t, err)
	retest := func(text string) Result {
		file, err := scenarios.Parse("minimal.yaml", []byte(text))
		require.NoError(t, err)
		finding := new(Loader).failureOfScenario(file)
		finding.Rate = Rate{10, 10}
		return Run(t.Context(), &finding, Options{})
	}
	text := string(m.Format())
	r := retest(text)
	require.Equal(t, Gone, r.Outcome, "%s\n%s", r.Reason, text)
	require.Equal(t, Inconclusive, retest(text[strings.Index(text, "\nname:"):]).Outcome, "an earlier release's file")
	const heading = "situations of the rule:\n"
	all := rule.Named(rule.UpToDate).Situations
	restarted := all[slices.IndexFunc(all, func(s string) bool { return strings.Contains(s, "restarted") })]
	r = retest(strings.Replace(text, heading, heading+"#   - "+restarted+"\n", 1))
	require.Equal(t, Inconclusive, r.Outcome, "a situation that the failure needs must arise")
}
