package retest

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

const (
	savedID = "election-safety/two-leaders"
	minimal = "duration: 1s\nexpect: [{violates: election-safety}]"
)

// savedFailure returns a failure that needs minRuns passes.
func savedFailure(t *testing.T, id, scenario string) *Finding {
	f := panicFailure(t, scenario)
	f.Check, f.Code, _ = strings.Cut(id, "/")
	f.Rate = Rate{10, 10}
	return f
}

func checked(checks ...string) (plan obligation.Plan) {
	for _, name := range checks {
		o := plan.Of(obligation.Check, name)
		o.Check, o.State = name, obligation.Shown
	}
	return plan
}

func gaps(kind obligation.Kind, names ...string) (plan obligation.Plan) {
	for _, name := range names {
		plan.Of(kind, name).Miss("reason", "")
	}
	return plan
}

func ended(v scenarios.Verdict, id string) scenarios.Result {
	r := scenarios.Result{Verdict: v, ID: id, Detail: id, Elections: 1}
	r.Obligations = checked("election-safety", script.Progress, script.Linearizability, script.NoPanic)
	r.Property, r.Code, _ = strings.Cut(id, "/")
	return r
}

func passed() scenarios.Result { return ended(scenarios.Pass, "") }

// scripted returns options whose runs have given results: first for seed 1, and rest for the others.
func scripted(t *testing.T, first, rest scenarios.Result, knownID string) Options {
	o := Options{Workers: 1}
	o.Run.Elsewhere = func(path string, _ []byte, seed uint64, _ scenarios.Options) scenarios.Result {
		r := rest
		if seed == 1 {
			r = first
		}
		r.File, r.Seed = path, seed
		return r
	}
	if check, code, ok := strings.Cut(knownID, "/"); ok {
		var err error
		o.Known, err = triage.ParseKnown("known.yaml", []byte("- {check: "+check+", code: "+code+"}"))
		require.NoError(t, err)
	}
	return o
}

func TestOneFailedRunDecides(t *testing.T) {
	const sibling, other = "election-safety/minority-leader", "durable-promises/two-votes"
	violated := func(id string) scenarios.Result { return ended(scenarios.Violation, id) }
	unexpected := violated(scenarios.ExpectedViolation + "/another")
	unexpected.Finding = &observe.Finding{Property: "election-safety", Code: "two-leaders"}
	for name, c := range map[string]struct {
		saved, known string
		first        scenarios.Result
		want         Outcome
		tally        string
	}{
		"same code":    {savedID, "", violated(savedID), StillFails, " 1 runs"},
		"any code":     {"election-safety", "", violated(sibling), StillFails, " 1 runs"},
		"any check":    {"", "", violated(sibling), StillFails, " 1 runs"},
		"other code":   {savedID, "", violated(sibling), Inconclusive, "no failure in 11 runs"},
		"other check":  {"progress", "", violated(sibling), Inconclusive, " 11 runs"},
		"error":        {"", "", ended(scenarios.Error, ""), Inconclusive, " 1 runs"},
		"undecided":    {savedID, "", ended(scenarios.Inconclusive, savedID), Gone, " 11 runs"},
		"expected":     {savedID, "", ended(scenarios.Pass, savedID), StillFails, " 1 runs"},
		"unexpected":   {savedID, "", unexpected, StillFails, " 1 runs"},
		"itself known": {savedID, savedID, violated(savedID), StillFails, " 1 runs"},
		"other known":  {savedID, sibling, violated(sibling), Gone, "^10 runs, of which 1 failed with a known cause"},
		"maybe known":  {"", sibling, violated(sibling), Gone, "^11 runs, of which 1 failed with a known cause"},
		"other saved":  {savedID, "", violated(other), Gone, "^10 runs, of which 1 had another saved failure"},
		"not reproduced": {
			savedID, "", violated(scenarios.ExpectedViolation + "/" + failure.NotReproduced.Code), Gone, " 10 runs",
		},
	} {
		o := scripted(t, c.first, passed(), c.known)
		o.Others = []Finding{{}, {Check: "durable-promises"}}
		r := Run(t.Context(), savedFailure(t, c.saved, failover), o)
		require.Equal(t, c.want, r.Outcome, "%s: %s", name, r.Reason)
		require.Regexp(t, c.tally+"$", r.Tally(), name)
	}
}

func TestRunsContinueAfterOtherFailuresOnly(t *testing.T) {
	f, o := savedFailure(t, savedID, failover), scripted(t, passed(), passed(), "durable-promises/two-votes")
	o.Others = []Finding{*f, {}, {Check: "progress"}, {Check: "no-panic", Code: "halt"}}
	var continued []string
	o.Run.Elsewhere = func(path string, _ []byte, _ uint64, o scenarios.Options) scenarios.Result {
		continued = o.Continue
		r := passed()
		r.File = path
		return r
	}
	require.Equal(t, Gone, Run(t.Context(), f, o).Outcome)
	require.Equal(t, []string{"durable-promises/two-votes", "progress", "no-panic/halt"}, continued)
}

func TestNondeterminismIsRetestedByRepetition(t *testing.T) {
	o, runs := Options{Workers: 1}, uint64(0)
	o.Run.Elsewhere = func(path string, _ []byte, _ uint64, _ scenarios.Options) scenarios.Result {
		runs++
		return scenarios.Result{File: path, Verdict: scenarios.Pass, Fingerprint: runs}
	}
	require.Equal(t, StillFails, Run(t.Context(), savedFailure(t, verdict.Determinism, failover), o).Outcome)
}

func TestNumberOfRuns(t *testing.T) {
	listed := script.Seeds{{First: 2, Last: 21}}
	for _, c := range []struct {
		scenario    string
		shared, own Rate
		listed      script.Seeds
		// want holds the runs, those with the situation, and the assumed rate.
		want [3]uint64
	}{
		{failover, Rate{4, 10}, Rate{}, nil, [3]uint64{29, 10, 0}},
		{failover, Rate{4, 10}, Rate{3, 3}, nil, [3]uint64{13, 10, 0}},
		{failover, Rate{1, 2}, Rate{}, nil, [3]uint64{1058, 10, 200}},
		{failover, Rate{}, Rate{}, nil, [3]uint64{919, minRuns, 200}},
		{failover, Rate{3, 3}, Rate{}, listed, [3]uint64{33, 10, 0}},
		{minimal, Rate{3, 3}, Rate{}, listed, [3]uint64{21, 10, 0}},
	} {
		f := savedFailure(t, savedID, c.scenario)
		f.Rate, f.Examples[0].Rate, f.Examples[0].Listed = c.shared, c.own, c.listed
		trial := newTrial(f, &f.Examples[0], Options{})
		require.Equal(t, c.want, [3]uint64{trial.result.Needed, trial.provokeAtLeast, trial.result.AssumedOneIn})
	}
	for used, want := range map[uint64]uint64{5: 1001, 1001: 1002, 1010: 1011, 1011: 1001} {
		require.Equal(t, want, freshSeeds(script.Seeds{{First: used, Last: used}}, 10)[0].First)
	}
}

func TestExamplesAddUp(t *testing.T) {
	f := savedFailure(t, savedID, failover)
	file := f.Examples[0].File
	f.Rate = Rate{1, 10}
	f.Examples = []Example{{File: file}, f.Examples[0], {File: file}, {File: file, Rate: Rate{3, 3}}}
	r := Run(t.Context(), f, scripted(t, ended(scenarios.Violation, savedID), passed(), ""))
	require.Equal(t, r.Examples[0].Needed+1+minRuns+13, r.Runs, "after a failure, only an example's own rate counts")

	part := Result{Outcome: Gone, Needed: 1, Runs: 2, Provoked: 3, Known: 4, Other: 5, Caveats: []string{"c"}}
	parts := []Result{part, part}
	require.Equal(t, Result{
		Outcome: Gone, Needed: 2, Runs: 4, Provoked: 6, Known: 8, Other: 10, Caveats: part.Caveats, Examples: parts,
	}, combine(parts))
}

func TestListedSeedsAreCheckedAsRunDoes(t *testing.T) {
	retest := func(id, scenario string, o Options) Result {
		f := savedFailure(t, id, scenario)
		f.Examples[0].Seeds, f.Examples[0].Listed = nil, script.Seeds{{First: 1, Last: 1}}
		return Run(t.Context(), f, o)
	}
	const rare, sibling = "duration: 1s\nseeds: 1..1\nexpect: [{sometimes: split-vote}]", "election-safety/minority-leader"
	passing, failed := scripted(t, passed(), passed(), ""), ended(scenarios.Violation, sibling)
	require.Equal(t, StillFails, retest("", rare, passing).Outcome)
	require.Contains(t, retest(savedID, rare, passing).Reason, "no seed reached")
	require.NotNil(t, retest(savedID, failover, scripted(t, failed, passed(), "")).Failed)

	noted := passed()
	noted.Warnings = []string{"warning"}
	noted.Obligations = obligation.Plan{
		{Key: obligation.Key{Kind: obligation.Effect, Name: "topic"}, Reason: "reason"},
		{Key: obligation.Key{Kind: obligation.Check}, Check: "election-safety", State: obligation.Shown},
	}
	r := retest(savedID, failover, scripted(t, noted, passed(), ""))
	require.Len(t, r.NotExercised, 1)
	require.Len(t, r.Warnings, 1)
	r = retest(savedID, failover, scripted(t, passed(), noted, ""))
	require.Empty(t, append(r.NotExercised, r.Warnings...))

	r = retest(savedID, failover+"needs: [snapshots]", Options{Run: scenarios.Options{
		Subject: &subject.Subject{Lacks: []string{subject.Snapshots}, Boot: panicsInOneOf(1).Boot},
	}})
	require.Contains(t, r.Reason, "does not apply")
}

func TestRunThatCouldNotShowTheFailure(t *testing.T) {
	type run = scenarios.Result
	checks := []string{
		"", savedID, script.Progress, script.Linearizability, script.NoPanic, verdict.Determinism,
		script.Assertion, script.Workload, script.API,
	}
	lacks := func(kind obligation.Kind, name string) func(*run) {
		return func(r *run) { r.Obligations = append(r.Obligations, gaps(kind, name)...) }
	}
	for i, c := range []struct {
		change    func(*run)
		continued bool
		// hides lists the failures for which the run is no evidence.
		hides []string
	}{
		{func(*run) {}, true, nil},
		{func(r *run) { r.Obligations = nil }, false, append(slices.Clone(checks[1:5]), script.API)},
		{lacks(obligation.Case, "election"), false, checks},
		{func(r *run) { r.Exemptions = []string{"no-quorum"} }, false, []string{script.Progress}},
		{func(r *run) { r.Elections = 0 }, false, slices.Concat(checks[:4], checks[6:])},
		{func(r *run) { r.Elections, r.ElectionsUnknown = 0, true }, false, nil},
		{lacks(obligation.Effect, noeffect.History), false, []string{script.Linearizability}},
		{lacks(obligation.Effect, noeffect.Liveness), false, []string{script.Progress}},
		{lacks(obligation.Part, script.Progress), false, nil},
		{lacks(obligation.Part, script.Progress), true, []string{script.Progress}},
		{lacks(obligation.Part, savedID), false, []string{savedID}},
		{func(r *run) { r.Shown = 0 }, false, []string{script.Assertion, script.Workload}},
	} {
		var hidden []string
		for _, id := range checks {
			f, r := savedFailure(t, id, failover), passed()
			r.Shown, r.Obligations = capability.Sandboxed, append(r.Obligations, checked(script.API)...)
			c.change(&r)
			if f.missing(&f.Examples[0], &r, c.continued) != "" {
				hidden = append(hidden, id)
			}
		}
		require.Equal(t, c.hides, hidden, i)
	}
}

func TestFaultsThatARunNeeds(t *testing.T) {
	fault := func(kind string, asked, fired uint64) timeline.Fault {
		return timeline.Fault{Kind: kind, Asked: asked, Fired: fired}
	}
	for i, c := range []struct {
		scenario string
		faults   []timeline.Fault
		want     string
	}{
		{failover, []timeline.Fault{fault("crash", 0, 0)}, ""},
		{failover, []timeline.Fault{fault("crash", 1, 1), fault("cut", 1, 0)}, ""},
		{minimal, []timeline.Fault{fault("crash", 1, 1), fault("cut", 1, 0)}, "the fault cut had no effect"},
		{failover, []timeline.Fault{fault("crash", 1, 0), fault("cut", 1, 1)}, "the fault crash had no effect"},
		{failover, []timeline.Fault{fault("cut", 1, 0), fault("pause", 0, 0)}, "no fault had any effect"},
	} {
		e := savedFailure(t, savedID, c.scenario).Examples[0]
		require.Equal(t, c.want, e.missingFault(&scenarios.Result{AllFaults: c.faults}), i)
	}
}

func TestSituationsDecideWhetherAFailureIsGone(t *testing.T) {
	// The situation b arises in every run.
	answer := func(id string, a rule.Requirement, situations ...string) string {
		f, r := savedFailure(t, id, failover), passed()
		f.Examples[0].Situations, a.What = situations, "a"
		r.Rules = []rule.Evidence{{Rule: rule.OneVote, Checkable: true, Required: []rule.Requirement{a, {What: "b"}}}}
		r.Rules[0].Saw("b", 1)
		r.SnapshotsSent = 1
		r.Obligations = slices.Concat(r.Obligations, gaps(obligation.Exemption, "stale-reads", "no-quorum"),
			gaps(obligation.Part, f.Check))
		o := scripted(t, r, r, "")
		o.Limit = minRuns
		got := Run(t.Context(), f, o)
		return string(got.Outcome) + ": " + got.Reason + strings.Join(got.Caveats, "|")
	}
	rare, moot, futile := rule.Requirement{}, rule.Requirement{Moot: true}, rule.Requirement{Futile: true, Reason: "habit"}
	require.Equal(t, "gone: ", answer(savedID, moot))
	require.Equal(t, "gone: a situation cannot apply to this build: a", answer(savedID, moot, "a"))
	require.Regexp(t, `^gone: runs [^|]*\(stale-reads\)$`, answer(script.Linearizability, moot))
	require.Regexp(t, "^gone: .*only partly", answer(savedID, futile, "b"))
	require.Regexp(t, "^inconclusive: .*: no a, because habit$", answer(savedID, futile, "a"))
	require.Regexp(t, "^inconclusive: .*: no unknown$", answer(savedID, moot, "unknown"))
	require.Regexp(t, "^gone: .*only partly.*no a$", answer(savedID, rare, "b"))
	require.Regexp(t, "^inconclusive: .*: no a$", answer(savedID, rare, "a", "b"))
	require.Regexp(t, "^inconclusive: .*run --json$", answer(savedID, futile))
}
