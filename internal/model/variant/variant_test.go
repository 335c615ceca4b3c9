package variant_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/builtin"
	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/variant"
	"raftsim/raft"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// declare gives the unchanged built-in Raft a declaration, so these tests cannot run in parallel.
func declare(t *testing.T, v raftdef.Variant) {
	v.Name, v.Counters = "trial", slices.Concat(v.Counters, raft.Variant().Counters)
	variant.SetBuiltIn(v)
	t.Cleanup(func() { variant.SetBuiltIn(raft.Variant()) })
}

func parse(t *testing.T, keys string) scenarios.File {
	f, err := scenarios.Parse("trial.yaml", []byte("{name: trial, duration: 2s, clients: {rate: 20/s}, "+keys+"}"))
	require.NoError(t, err)
	return f
}

// ofFour returns quorums that are majorities, except among four voters.
func ofFour(elect, commit int) func(int, raftdef.KnobValues) (int, int) {
	return func(voters int, _ raftdef.KnobValues) (int, int) {
		if voters == 4 {
			return elect, commit
		}
		return voters/2 + 1, voters/2 + 1
	}
}

var copies = []raftdef.Knob{{Name: "copies", Values: []string{"3", "2"}}}

func TestMistakesAreRefused(t *testing.T) {
	byKnob := func(voters int, k raftdef.KnobValues) (int, int) { return ofFour(3, k.Int("copies"))(voters, k) }
	noRange := func(any, raftdef.Timeouts) raftdef.Timeouts { return raftdef.Timeouts{} }
	for _, c := range []struct {
		raftdef.Variant
		keys, message string
	}{
		{raftdef.Variant{Quorums: ofFour(3, 1)}, "", "of 4 voters, 3 elect and 1 commit: an election need not intersect"},
		{raftdef.Variant{Quorums: ofFour(2, 3)}, "", "two elections need not intersect"},
		{raftdef.Variant{Quorums: ofFour(5, 3)}, "", "from 1 to 4"},
		{raftdef.Variant{Quorums: byKnob}, "", `the knob "copies" is not declared`},
		{raftdef.Variant{Quorums: byKnob, Knobs: copies}, "knobs: {copies: {n2: 2}}", "n1 and n2 have different quorums"},
		{raftdef.Variant{Knobs: copies}, "knobs: {copys: 2}", "raft/variant.go has no knob copys; use one of copies"},
		{raftdef.Variant{}, "knobs: {copies: 2}", "has no knob copies"},
		{raftdef.Variant{Knobs: copies}, "knobs: {copies: 1}", `"1" is not a value of copies`},
		{raftdef.Variant{Knobs: []raftdef.Knob{{Name: "empty"}}}, "", "list two or more"},
		{raftdef.Variant{Counters: []string{"a", "a"}}, "", "declared twice"},
		{raftdef.Variant{Counters: []string{"A"}}, "", "not the name of a counter"},
		{raftdef.Variant{CommitMessages: []raftdef.MessageKind{0}}, "", "CommitMessages lists"},
		{raftdef.Variant{Timers: noRange}, "", "a positive Heartbeat"},
		{raftdef.Variant{Waive: []string{"election-safety/two-leaders"}}, "", "cannot waive"},
		{raftdef.Variant{Waive: []string{"progress/no-campaign"}}, "", "cannot waive"},
		{raftdef.Variant{Waive: []string{"refinement"}}, "", "not one clause"},
		{raftdef.Variant{Waive: []string{"committed-entries/conflicting-commit"}}, "", "cannot waive"},
		{raftdef.Variant{Waive: []string{"committed-entries/change-too-early"}}, "", "cannot waive"},
		{raftdef.Variant{Waive: []string{"configuration-changes/change-before-first-commit"}}, "", "lost data"},
	} {
		declare(t, c.Variant)
		r := parse(t, c.keys).Run(1, scenarios.Options{})
		require.Equal(t, scenarios.Error, r.Verdict, c.message)
		require.Contains(t, r.Detail, c.message)
	}
}

func TestKnobsAndCountersReachTheNodes(t *testing.T) {
	declare(t, raftdef.Variant{Knobs: copies, Counters: []string{"unused", "sum"}})
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		o.Count("sum", uint64(o.Knobs.Int("copies")))
		o.Knobs = nil // the replica has the knobs of raft/variant.go instead
		return replica.New(o)(id, env)
	}
	f := parse(t, "cluster: {nodes: 3}, knobs: {copies: {n2: 2}}, timeline: [{during: 1s..1.1s, crash: n2}]")
	r := f.Run(1, scenarios.Options{Boot: boot})
	require.Equal(t, []raftdef.Counter{{Name: "unused"}, {Name: "sum", Value: 3 + 2 + 3 + 2}}, r.Counters[:2])
	require.Equal(t, "trial (knobs: copies)", r.Variant)
	require.Empty(t, r.Warnings)

	for _, name := range []string{"fuzz", "fuzz-timeouts", "rules/failover"} {
		f, err := scenarios.Load(name)
		require.NoError(t, err)
		var chosen []string
		for seed := range uint64(40) {
			chosen = append(chosen, f.For(nil, seed).Knobs.String())
		}
		require.Subset(t, chosen, []string{"default", "copies=2"}, name)
	}
}

func TestOnlyAnUndeclaredCounterFails(t *testing.T) {
	declare(t, raftdef.Variant{Counters: []string{"boots"}})
	count := func(name string) scenarios.Result {
		boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
			o.Count(name, 1)
			return replica.New(o)(id, env)
		}
		wrapper := &subject.Subject{Name: "wrapper", Boot: boot} // it does not repeat the declaration
		return parse(t, "cluster: {nodes: 3}").Run(1, scenarios.Options{Subject: wrapper})
	}
	require.Equal(t, scenarios.Pass, count("boots").Verdict)
	require.Contains(t, count("boost").Detail, `the counter "boost" is not declared`)
	variant.SetBuiltIn(raftdef.Variant{}) // as in the tests that compare whole outputs
	require.Equal(t, scenarios.Pass, count("boots").Verdict)
}

const threeOfFour = "cluster: {nodes: 4}, timeline: [{at: 0s, crash: n4}]"

func TestChecksCountTheDeclaredQuorums(t *testing.T) {
	for _, c := range []struct {
		elect, commit      int
		keys, code, advice string
	}{
		{3, 2, threeOfFour, "", ""},
		{4, 3, threeOfFour, "minority-leader", "an election needs 4 of 4"},
		{3, 4, threeOfFour, "no-majority", "a commit needs 4 of 4"},
		{3, 2, "cluster: {nodes: 3}, timeline: [{at: 1s, join: n4}]", "disjoint-majorities", "joint consensus"},
	} {
		declare(t, raftdef.Variant{Quorums: ofFour(c.elect, c.commit)})
		r := parse(t, c.keys).Run(1, scenarios.Options{})
		require.Equal(t, c.code, r.Code, r.Line())
		require.Contains(t, r.Fields.ByDesign, c.advice)
	}
}

func TestWaiverCoversOneClause(t *testing.T) {
	v := raftdef.Variant{Timers: func(core any, t raftdef.Timeouts) raftdef.Timeouts {
		if core.(*raft.Core).Role() == raft.Leader {
			t.Heartbeat /= 10
		} else {
			t.ElectionMin, t.ElectionMax = t.ElectionMin/10, t.ElectionMax/10
		}
		return t
	}}
	for _, next := range []string{"promises/election-late", "promises/heartbeat-late", ""} {
		declare(t, v)
		r := parse(t, "").Run(1, scenarios.Options{})
		require.Equal(t, next, r.ID)
		for _, clause := range v.Waive {
			require.Contains(t, r.NotJudged, clause+": the variant waives it")
		}
		v.Waive = append(v.Waive, next)
	}
}

func TestWaiverIsAdvisedOnlyForASafeDesign(t *testing.T) {
	declare(t, raftdef.Variant{})
	advised := 0
	for _, k := range failure.Kinds() {
		if !slices.Contains(failure.WaivableChecks, k.Check) {
			continue
		}
		r := parse(t, "").Run(1, scenarios.Options{Script: func(r *scenarios.Run) {
			r.Watch().Fail(k, failure.Fields{Node: 1, Peer: 2})
		}})
		design := failure.SafeDesign(k)
		if design == "" {
			require.NotContains(t, r.Fields.ByDesign, "Waive", k.Code)
			continue
		}
		advised++
		require.Contains(t, r.Fields.ByDesign, fmt.Sprintf("if %s, add %q to Waive", design, r.ID))
		require.NoError(t, variant.Validate(&raftdef.Variant{Name: "advised", Waive: []string{r.ID}}))
	}
	require.NotZero(t, advised)
}

func TestKnownFailureNamesTheChecksThatItEnds(t *testing.T) {
	declare(t, raftdef.Variant{Quorums: ofFour(3, 4)})
	r := parse(t, threeOfFour).Run(1, scenarios.Options{Continue: []string{"committed-entries"}})
	symptom := triage.SymptomOf(&r)
	entry := triage.SuggestedEntry(symptom.Cause(), symptom)
	require.Contains(t, entry, "# ends these checks in each run where it occurs: election-safety, ")
	require.NotContains(t, entry, "linearizability")
	for _, name := range r.Fields.Ends {
		require.NotContains(t, r.Checked, name)
	}
	path := filepath.Join(t.TempDir(), "known.yaml")
	require.NoError(t, os.WriteFile(path, []byte(entry), 0o666))
	known, err := triage.LoadKnown(path)
	require.NoError(t, err)
	require.NotNil(t, known.Match(symptom))

	var account triage.Account
	for seed := range uint64(3) {
		account.Add(new(parse(t, "cluster: {nodes: 3}").Run(seed, scenarios.Options{})))
	}
	require.Equal(t, []string{"Raft's five safety properties", "progress"}, assess.Properties(&account))
	var failed triage.Account
	failed.Add(&r)
	require.Empty(t, assess.Properties(&failed), "no run has completed them")
	failed.Merge(&account)
	require.Equal(t, assess.Properties(&account), assess.Properties(&failed), "the failure is not known")
	r.Verdict = triage.KnownFailure
	account.Add(&r)
	require.Empty(t, assess.Properties(&account))
	require.Len(t, account.CheckGaps().Where(func(g triage.Gap) bool { return g.Name == "log-matching" }), 1)
	for _, gap := range account.CheckGaps() {
		require.Zero(t, gap.HiddenBy, gap.Name)
	}
}

// panicking panics at its first message after one second.
type panicking struct {
	*replica.Replica
	env nodeenv.Env
}

func (p panicking) Receive(from raftdef.NodeID, m nodeenv.Message) {
	if p.env.Now() > time.Second {
		panic("trial")
	}
	p.Replica.Receive(from, m)
}

func TestKnownPanicEndsTheChecks(t *testing.T) {
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, env)
		return panicking{p.(*replica.Replica), env}, err
	}
	r := parse(t, "").Run(1, scenarios.Options{Boot: boot, Continue: []string{"no-panic"}})
	require.Contains(t, r.NotJudged, "log-matching: after the failure "+r.ID)
	require.NotContains(t, r.Checked, "log-matching")
	r.Verdict = triage.KnownFailure
	var account triage.Account
	account.Add(&r)
	account.Add(new(parse(t, "").Run(1, scenarios.Options{})))
	require.Empty(t, assess.Properties(&account))
}

func TestUnmetExpectationsOfBuiltInScenarios(t *testing.T) {
	const budget, ownLine, general = `rpcs: "< 2"`, `commits: "< 2", subject: raftsim`, `commits: "< 2"`
	budgets := raftdef.Variant{Waive: []string{"budgets"}}
	for _, c := range []struct {
		raftdef.Variant
		expect, advice string
	}{
		{raftdef.Variant{}, budget, "this alone shows no bug"},
		{raftdef.Variant{}, ownLine, `add "expect/trial" to Waive`},
		{budgets, budget, ""},
		{budgets, general, `add "expect/trial" to Waive`},
		{raftdef.Variant{Waive: []string{"expect/trial"}}, general, ""},
		{raftdef.Variant{Quorums: ofFour(3, 2)}, general, ""},
		{raftdef.Variant{Quorums: ofFour(3, 3)}, general, "by design"},
	} {
		declare(t, c.Variant)
		f, o := parse(t, "cluster: {nodes: 4}, expect: {"+c.expect+"}"), builtin.AsDefault(verdict.Options{})
		users := f.Run(1, o)
		require.Equal(t, scenarios.Violation, users.Verdict)
		require.Empty(t, users.Fields.ByDesign)
		verdict.MarkShipped(&o, verdict.Shipped{BuiltIn: true})
		r := verdict.Scenario(f.Path, f.Scenario, 1, o, nil)
		require.Equal(t, c.advice == "", r.Verdict == scenarios.Pass, r.Line())
		require.Equal(t, c.advice == "", len(r.Unchecked) > 0)
		require.Contains(t, r.Fields.ByDesign, c.advice)
	}
}

func TestOwnInvariantFailsAtItsEvent(t *testing.T) {
	var last sim.Event
	r := parse(t, "").Run(1, scenarios.Options{
		Trace: func(e *sim.Event) { last = *e },
		Script: func(r *scenarios.Run) {
			r.OnEvent(func() {
				if r.Watch().Term > 0 {
					r.Failf("a node has campaigned")
				}
			})
		},
	})
	require.Equal(t, sim.EventTimer, last.Kind)
	require.Equal(t, uint64(last.ID), r.Event)
	require.Equal(t, last.At, r.At)
}

func TestOneBrokenWaiverLeavesARuleUntested(t *testing.T) {
	declare(t, waiving("promises/transfer-not-aborted"))
	var all rule.Evidence
	for seed := uint64(1); seed <= 5; seed++ {
		r := load(t, "rules/"+rule.DurableEntries).Run(seed, scenarios.Options{Script: func(r *scenarios.Run) {
			if seed == 3 {
				r.Watch().Fail(failure.Lookup("promises", "transfer-not-aborted"), failure.Fields{})
			}
		}})
		require.Equal(t, seed == 3, r.Rules[0].Total() == 0, "a waiver that is not broken withdraws nothing")
		all.Add(&r.Rules[0])
	}
	require.Equal(t, rule.NotCheckable, all.Outcome())
	require.Contains(t, all.String(), "the variant waives promises/transfer-not-aborted")
}
