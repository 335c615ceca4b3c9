package variant_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

var widerRange = raftdef.Variant{Timers: func(_ any, t raftdef.Timeouts) raftdef.Timeouts {
	t.ElectionMax += time.Millisecond
	return t
}}

func waiving(name string) raftdef.Variant { return raftdef.Variant{Waive: []string{name}} }

func load(t *testing.T, name string) scenarios.File {
	f, err := scenarios.Load(name)
	require.NoError(t, err)
	return f
}

func TestDeclarationExcusesOnlyWhatItAffects(t *testing.T) {
	const deadline, budget = "by: 10ms, leader: elected", `rpcs: "< 2"`
	for _, c := range []struct {
		raftdef.Variant
		expect              string
		regression, excused bool
	}{
		{widerRange, deadline, false, false},
		{widerRange, budget, false, false},
		{widerRange, `during: 0s..10ms, commits: "> 0"`, false, false},
		{widerRange, "during: 1s..2s, leader: none", false, false},
		{raftdef.Variant{Quorums: ofFour(3, 2)}, deadline, false, true},
		{waiving("budgets"), budget, false, true},
		{waiving("budgets"), `commits: "> 9999", subject: raftsim`, false, false},
		{raftdef.Variant{Quorums: ofFour(3, 2)}, deadline, true, false},
		{waiving("budgets"), budget, true, false},
		{waiving("expect/trial"), budget, true, true},
	} {
		declare(t, c.Variant)
		var o scenarios.Options
		verdict.MarkShipped(&o, verdict.Shipped{BuiltIn: true, Regression: c.regression})
		r := parse(t, "cluster: {nodes: 4}, expect: {"+c.expect+"}").Run(1, o)
		want := scenarios.Violation
		if c.excused {
			want = scenarios.Pass
		}
		require.Equal(t, want, r.Verdict, "%+v: %s", c, r.Line())
	}
}

func TestWorkersGetTheOriginOfAScenario(t *testing.T) {
	for name, want := range map[string]verdict.Shipped{
		"leader-failure":                     {BuiltIn: true},
		"leader-failure@network.loss=2%":     {BuiltIn: true, Overridden: true},
		"leader-failure@expect={commits: 0}": {},
		"regressions/joiner-on-a-slow-link":  {BuiltIn: true, Regression: true},
	} {
		var got verdict.Shipped
		elsewhere := func(_ string, _ []byte, _ uint64, o scenarios.Options) scenarios.Result {
			got = verdict.ShippedOf(&o)
			return scenarios.Result{}
		}
		load(t, name).Run(1, scenarios.Options{Elsewhere: elsewhere})
		require.Equal(t, want, got, name)
	}
}

func TestOverrideKeepsTheWaivers(t *testing.T) {
	f := load(t, "leader-failure@clients.rate=1/s")
	require.Equal(t, scenarios.Violation, f.Run(1, scenarios.Options{}).Verdict)
	declare(t, waiving("expect/leader-failure"))
	require.Equal(t, scenarios.Pass, f.Run(1, scenarios.Options{}).Verdict)
}

func TestOnlyADepartureRelaxesStatesAndEvidence(t *testing.T) {
	for _, c := range []struct {
		raftdef.Variant
		required bool
	}{
		{raftdef.Variant{}, true},
		{raftdef.Variant{Quorums: ofFour(3, 2)}, true}, // the scenario has five nodes
		{widerRange, false},
		{waiving("expect/leader-failure"), false},
	} {
		declare(t, c.Variant)
		f := load(t, "leader-failure")
		f.Scenario = parse(t, "seeds: 1, cluster: {nodes: 5}, expect: {sometimes: [leader-crashed], commits: '> 0'}").Scenario
		f.Scenario.Name = "leader-failure"
		required := func(o obligation.Obligation) bool {
			return o.Check == script.CountsHold && o.Need > obligation.Optional
		}
		require.Equal(t, c.required, f.Run(1, scenarios.Options{}).Obligations.Has(required))
		runner := assess.NewRunner(assess.Request{Tests: []assess.Test{{File: f}}})
		require.NoError(t, runner.Run(t.Context()))
		require.Empty(t, runner.Unreached(), "a built-in file's state fails no Raft")
		gaps := runner.Gaps().In(triage.ShortView).Of(triage.StateGap)
		require.Len(t, gaps, 1)
		require.Contains(t, gaps[0].String(), `no seed reached "leader-crashed"`, "CI's step exercised looks for this")
		require.Equal(t, obligation.Pass, runner.Decide().Outcome)
	}
}
