package retest

import (
	"cmp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

func TestSituationsOfAFailure(t *testing.T) {
	const path = "rules/" + rule.UpToDate
	tried, skipped := rule.Requirement{Tried: true}, rule.Requirement{Skipped: true}
	for want, required := range map[string][]rule.Requirement{
		"1,3":  {tried, skipped, tried},
		"1,2":  {skipped, skipped},
		"3":    {{Futile: true}, {Moot: true}, {}},
		"2":    {skipped, {Tried: true, Skipped: true}},
		"none": nil,
	} {
		for i := range required {
			required[i].What = numbered(path)[i]
		}
		r := &scenarios.Result{File: path, Verdict: scenarios.Violation, Rules: []rule.Evidence{{Required: required}}}
		r.Rules[0].EndedInTrial = slices.ContainsFunc(required, func(r rule.Requirement) bool { return r.Tried })
		require.Equal(t, want, FormatSituations(r))
		parsed, err := ParseSituations(path, want)
		require.NoError(t, err)
		require.Equal(t, triage.Situations(r), parsed)
	}
	require.Equal(t, "snapshot", FormatSituations(&scenarios.Result{Verdict: scenarios.Violation, SnapshotsSent: 1}))
	for _, text := range []string{"0", "99", "1,", "none,1"} {
		_, err := ParseSituations(path, text)
		require.Error(t, err, text)
	}
}

func TestExampleNeedsTheSituationsOfAllItsRuns(t *testing.T) {
	e := Example{Situations: []string{"a"}, Faults: []string{"crash", "cut"}}
	e.AddRun([]string{"b", "a"}, []string{"cut"})
	require.Equal(t, Example{Situations: []string{"a", "b"}, Faults: []string{"cut"}}, e)
	e.AddRun(nil, nil)
	e.AddRun([]string{"a"}, nil)
	require.Nil(t, e.Situations)
}

func TestFreshSeedsRepeatNoListedSeed(t *testing.T) {
	used := script.Seeds{{First: 1515, Last: 1515}, {First: 1, Last: 1510}, {First: 1526, Last: 1530}}
	require.Equal(t, script.Seeds{{First: 1516, Last: 1525}}, freshSeeds(used, 10))
}

func TestInconclusiveSeedOfTheFileIsNoFix(t *testing.T) {
	f := panicFailure(t, failover)
	f.Examples[0].Listed = script.Seeds{{First: 2, Last: 3}}
	for inconclusive, want := range map[uint64]Outcome{3: Inconclusive, 4: Gone} {
		trial := newTrial(f, &f.Examples[0], Options{})
		for run := uint64(1); !trial.done(); run++ {
			r := scenarios.Result{Verdict: scenarios.Pass, Obligations: checked(f.Check)}
			if run == inconclusive {
				r.Verdict = scenarios.Inconclusive
			}
			trial.add(&r)
		}
		require.Equal(t, want, trial.conclude().Outcome)
	}
}

func TestWrongReadNeedsTheFinalReadsThatShowedIt(t *testing.T) {
	const id = "linearizability/wrong-read"
	withReads := func(r scenarios.Result, answered bool) scenarios.Result {
		o := r.Obligations.Of(obligation.Effect, noeffect.History)
		o.Detail, o.State = verdict.FinalReads, obligation.Shown
		if !answered {
			o.Miss("no node answered", "")
		}
		return r
	}
	for _, c := range []struct {
		before, now bool
		want        Outcome
		caveats     int
	}{{true, true, Gone, 0}, {true, false, Inconclusive, 1}, {false, false, Gone, 1}} {
		f, old := savedFailure(t, id, failover), withReads(ended(scenarios.Violation, id), c.before)
		var err error
		f.Examples[0].Situations, err = ParseSituations("", cmp.Or(FormatSituations(&old), noSituation))
		require.NoError(t, err)
		run := withReads(passed(), c.now)
		r := Run(t.Context(), f, scripted(t, run, run, ""))
		require.Equal(t, c.want, r.Outcome, "%+v: %s", c, r.Reason)
		require.Len(t, r.Caveats, c.caveats)
	}
}

func TestWarningThatRemainsIsNotGone(t *testing.T) {
	const property, code = "durable-promises", "second-vote-for-leader"
	clean := passed()
	clean.Obligations = append(clean.Obligations, checked(property)...)
	warned := clean
	warned.Deviations = []verdict.Failure{{ID: property + "/" + code, Property: property, Code: code}}
	for saved, want := range map[string]Outcome{code: StillFails, "two-votes": Inconclusive, "entry-deleted": Gone} {
		f := savedFailure(t, property+"/"+saved, failover)
		require.Equal(t, want, Run(t.Context(), f, scripted(t, warned, warned, "")).Outcome, saved)
		require.Equal(t, Gone, Run(t.Context(), f, scripted(t, clean, clean, "")).Outcome, saved)
	}
}

// The Raft of these runs allows none of the situations of the rule under test.
func TestOnlyAFailureOfTheRuleNeedsItsSituations(t *testing.T) {
	for _, c := range []struct {
		id, tested string
		snapshots  uint64
		want       Outcome
	}{
		{"progress/handler-stuck", rule.EarlierTerm, 0, Gone},
		{"linearizability/retry-repeated", rule.EarlierTerm, 0, Gone},
		{"progress/handler-stuck", rule.Snapshots, 1, Inconclusive},
		{"progress/handler-stuck", rule.FreshReads, 0, Inconclusive},
		{"no-panic/panic", rule.EarlierTerm, 0, Inconclusive},
		{"election-safety/two-leaders", rule.EarlierTerm, 0, Inconclusive},
	} {
		evidence := rule.Evidence{Rule: c.tested, Checkable: true}
		evidence.Require(rule.Named(c.tested).Situations[0]).Tried = true
		old, now := ended(scenarios.Violation, c.id), passed()
		old.Rules, now.Rules = []rule.Evidence{evidence}, []rule.Evidence{evidence}
		old.SnapshotsSent = c.snapshots
		now.Obligations = append(now.Obligations, gaps(obligation.Rule, c.tested)...)
		f := savedFailure(t, c.id, failover)
		f.Examples[0].Situations = triage.Situations(&old)
		r := Run(t.Context(), f, scripted(t, now, now, ""))
		require.Equal(t, c.want, r.Outcome, "%+v: %s", c, r.Reason)
	}
}
