package integration_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
	"raftsim/sim"
)

func run(t *testing.T, name string, seed uint64, o scenarios.Options) scenarios.Result {
	t.Helper()
	f, err := scenarios.LoadFor(o.Subject, name)
	require.NoError(t, err)
	r := f.Run(seed, o)
	require.Equal(t, scenarios.Pass, r.Verdict, "%s\n%s", r.Line(), r.Stack)
	return r
}

func TestEveryRuleIsProvoked(t *testing.T) {
	for _, path := range cases.RulePaths() {
		t.Run(path, func(t *testing.T) {
			var sum rule.Evidence
			for seed := range uint64(3) {
				r := run(t, path, seed+1, scenarios.Options{})
				require.Len(t, r.Rules, 1)
				sum.Add(&r.Rules[0])
				require.Nil(t, r.Missed)
				require.Equal(t, r.Fingerprint, run(t, path, seed+1, scenarios.Options{}).Fingerprint)
			}
			require.Equal(t, rule.Held, sum.Outcome(), sum.String())
		})
	}
}

// A compose file fixes the size, and production clusters use PreVote and CheckQuorum.
func TestCorrectClustersPassEveryRule(t *testing.T) {
	for _, settings := range []string{
		"nodes: 3", "nodes: 4", "nodes: 5", "nodes: 7", "nodes: 3, pre_vote: true, check_quorum: true",
		"nodes: 5, pre_vote: true, check_quorum: true, reads: lease",
	} {
		for _, name := range rule.Names() {
			r := scenariotest.Play(t, "origin: fuzz\nduration: 1s\ncluster: {"+settings+"}\nclients: {count: 0}\n"+
				"expect: [{history: linearizable}, {rule: "+name+"}]", scenarios.Options{})
			require.Equal(t, scenarios.Pass, r.Verdict, "%s with %s: %s\n%s", name, settings, r.Line(), r.Stack)
		}
	}
}

func TestExcludedFaultsAreNotInjected(t *testing.T) {
	var injected []sim.EventKind
	o := scenarios.Options{Trace: func(e *sim.Event) { injected = append(injected, e.Kind) }}
	for _, path := range slices.Concat(cases.RulePaths(), cases.Paths()) {
		r := run(t, path+":skip=crash,pause,clock", 1, o)
		if c := cases.At(path); c.Rule != nil && c.Rule.Needs&rule.Crashes != 0 {
			require.Equal(t, rule.NotCheckable, r.Rules[0].Outcome())
			require.Equal(t, "it needs the fault crash, which is excluded", r.Missed.Reason)
		}
	}
	require.Contains(t, injected, sim.EventHold)
	for _, kind := range []sim.EventKind{sim.EventCrash, sim.EventPause, sim.EventClock} {
		require.False(t, slices.Contains(injected, kind), kind)
	}
}

func TestAuditRestartsEveryNodeAndReadsEveryKey(t *testing.T) {
	const scenario = "duration: 2s\nclients: {count: 2, keys: 3, mix: {put: 100%}}\n"
	var boots []uint32
	o := scenarios.Options{AtEnd: func(r *scenarios.Run) {
		boots = nil
		for id := range raftdef.NodeID(3) {
			boots = append(boots, r.World().Boots(id+1))
		}
	}}
	plain := scenariotest.Play(t, scenario+`expect: [{elections: "== 1"}]`, o)
	audited := scenariotest.Play(t, scenario+`expect: [{elections: "== 1"}, audit]`, o)
	require.Equal(t, scenarios.Pass, audited.Verdict, "the audit's elections do not count: %s", audited.Line())
	require.Equal(t, []uint32{2, 2, 2}, boots)
	require.Equal(t, plain.Ops+3, audited.Ops)

	o.Subject = subject.Stepped[*small.Message]{Name: "small", New: small.New}.Subject()
	o.Subject.Excludes = append(o.Subject.Excludes, subject.FaultCrash)
	require.Equal(t, scenarios.Pass, scenariotest.Play(t, scenario+"expect: audit", o).Verdict)
	require.Equal(t, []uint32{1, 1, 1}, boots)
}

func TestRuleTurnsOnTheChecksThatItNeeds(t *testing.T) {
	r := scenariotest.Play(t, "duration: 1s\nexpect: [{always: election-safety}, {rule: fresh-reads}]",
		scenarios.Options{})
	require.NotNil(t, r.Linearizability)
	require.Contains(t, r.Checked, "committed-entries")
}

func TestClusterThatShrinksDuringARule(t *testing.T) {
	f, err := scenarios.Parse("shrinking.yaml", []byte(`
name: shrinking
duration: 1s
timeline:
  - {at: 900ms, partition: [[leader], rest]}
  - {at: 910ms, remove: follower}
  - {at: 990ms, crash: all}
expect: {rule: durable-votes}
origin: fuzz
`))
	require.NoError(t, err)
	for seed := range uint64(10) {
		r := f.Run(seed+1, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	}
}

func TestLoyalLeaderIsAnExemption(t *testing.T) {
	for loyal, want := range map[string]bool{"false": false, "true": true} {
		r := scenariotest.Play(t, "duration: 1s\ncluster: {check_quorum: "+loyal+"}\nclients: {count: 0}\n"+
			"expect: {rule: higher-term}", scenarios.Options{})
		require.Equal(t, rule.Held, r.Rules[0].Outcome(), r.Rules[0].String())
		require.Equal(t, want, slices.Contains(r.Exemptions, "loyal-to-leader"))
	}
}
