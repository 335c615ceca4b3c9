package subject_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

func load(t *testing.T, name string) scenarios.File {
	t.Helper()
	f, err := scenarios.Load(name)
	require.NoError(t, err)
	return f
}

// slowSubject is the built-in Raft with fixed timeouts and no optional features.
func slowSubject() *subject.Subject {
	timeouts := nodeenv.Timeouts{ElectionMin: 2 * time.Second, ElectionMax: 4 * time.Second, Heartbeat: time.Second / 2}
	return &subject.Subject{
		Name:   "slow",
		Lacks:  subject.Features(),
		Timing: subject.Timing{ElectionMin: timeouts.ElectionMin, Heartbeat: timeouts.Heartbeat},
		Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
			o.Timeouts = timeouts
			return replica.New(o)(id, env)
		},
	}
}

// generated returns the faults that a generator injects, and checks that every scenario survives being saved.
func generated(t *testing.T, name string, under *subject.Subject) []subject.Fault {
	t.Helper()
	var faults []subject.Fault
	f := load(t, name)
	for seed := range uint64(100) {
		s := f.For(under, seed)
		saved, err := script.Read("saved.yaml", script.Format(s))
		require.NoError(t, err, "%s, seed %d", name, seed)
		saved.Notices = nil
		require.Equal(t, saved, s, "%s, seed %d", name, seed)
		for _, feature := range faultmodel.Features(s) {
			require.True(t, under.Has(feature), "%s, seed %d: %s", name, seed, feature)
		}
		faults = append(faults, faultmodel.Injected(s)...)
	}
	slices.Sort(faults)
	return slices.Compact(faults)
}

func TestGeneratedFaults(t *testing.T) {
	require.ElementsMatch(t, subject.DefaultFaults(), generated(t, "fuzz", nil))
	require.NotContains(t, generated(t, "fuzz:skip=crash", nil), subject.FaultCrash)
	for _, only := range []string{"partition,pause", "rollback,wipe", "corruption,crash,lying-sync"} {
		require.Equal(t, only, faultmodel.Join(generated(t, "fuzz:only="+only, nil), ","))
	}
	under := slowSubject()
	under.Tolerates = []subject.Fault{subject.FaultRollback}
	under.Excludes = []subject.Fault{subject.FaultPause}
	for _, name := range []string{scenarios.Fuzz, scenarios.FuzzPriority, scenarios.FuzzTimeouts} {
		faults := generated(t, name, under)
		require.Contains(t, faults, subject.FaultRollback)
		require.NotContains(t, faults, subject.FaultPause)
	}
}

func TestFixedTiming(t *testing.T) {
	under := slowSubject()
	f := load(t, "3a-re-election")
	r := f.Run(1, scenarios.Options{Subject: under})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Equal(t, load(t, "3a-re-election"), f, "stretching must not modify the file")

	own := scenariotest.Parse(t, "duration: 3s")
	require.Equal(t, 3*time.Second, own.For(under, 1).Duration, "a user's file runs as written")

	under.Timing = subject.Timing{}
	missesDeadline := func(line string) bool { return strings.Contains(line, "expected a leader by") }
	require.False(t, slices.ContainsFunc(r.NotJudged, missesDeadline))
	require.True(t, slices.ContainsFunc(f.Run(1, scenarios.Options{Subject: under}).NotJudged, missesDeadline))
}

func TestSkip(t *testing.T) {
	under := subject.Stepped[*small.Message]{Name: "small", New: small.New, Lacks: []string{subject.PreVote}}.Subject()
	for name, want := range map[string]string{
		"leader-failure":     "",
		"membership-churn":   "small lacks the feature membership, which needs the methods ChangeMembers and Match",
		"undisturbed-leader": "small lacks the feature pre_vote",
		"slow-timers":        "its expectations are only for the built-in Raft",
		"older-disk":         "rollback is outside the fault model of small",
	} {
		require.Equal(t, want, load(t, name).Skip(under))
		require.Empty(t, load(t, name).Skip(nil))
	}
	require.Contains(t, load(t, "promise-of-an-earlier-attempt").Skip(slowSubject()), subject.Campaign)

	all := scenariotest.Parse(t, "duration: 1s\nneeds: ["+strings.Join(subject.Features(), ", ")+"]")
	require.Equal(t, subject.Features(), all.Scenario.Needs)
	require.NotEmpty(t, all.Skip(under))
}

func TestUnsupportedActionIsNotExecuted(t *testing.T) {
	r := scenariotest.Play(t, "duration: 3s\ntimeline: [{at: 1s, wipe: all}]", scenarios.Options{
		Subject: slowSubject(),
		AtEnd:   func(run *scenarios.Run) { require.Zero(t, run.World().Counters().Crashes) },
	})
	require.Equal(t, []string{"line 3: wipe: the subject lacks the feature membership"}, r.NotExercised)
}

func TestFailureOutsideModelIsLabelled(t *testing.T) {
	const label = "outside the fault model (rollback)"
	detail := func(window string, under *subject.Subject) string {
		r := scenariotest.Play(t, "duration: 3s\ntimeline: [{during: 1s..2s, disk: {end: as-begun}, on: follower}]\n"+
			"expect: {during: "+window+", commits: '>= 1000'}", scenarios.Options{Subject: under})
		require.Equal(t, scenarios.Violation, r.Verdict)
		return r.Detail
	}
	require.Regexp(t, `^\S+:\d+: expected .*; outside the fault model \(rollback\)$`, detail("0s..3s", nil))
	require.NotContains(t, detail("0s..1.5s", nil), label, "the disk has not been rolled back yet")
	tolerant := &subject.Subject{Name: subject.Shipped, Tolerates: []subject.Fault{subject.FaultRollback}}
	require.NotContains(t, detail("0s..3s", tolerant), label)
}

func TestBuiltInStatesAreNotRequiredOfOtherSubjects(t *testing.T) {
	unreached := func(f scenarios.File) []scenarios.Unreached {
		f.Scenario.Seeds = f.Scenario.Seeds.First(1)
		f.Scenario.Expect = []script.Expectation{{Want: script.Sometimes{States: []string{"conflict-truncated"}}}}
		o := scenarios.SweepOptions{Run: scenarios.Options{Subject: slowSubject()}}
		return scenarios.Sweep(t.Context(), []scenarios.Job{{File: f}}, o, func(scenarios.Result) {}).Unreached
	}
	require.Empty(t, unreached(load(t, "3a-initial-election")))
	require.Len(t, unreached(scenariotest.Parse(t, "duration: 1s")), 1)
}

// unexplained has only the methods that a core requires.
type unexplained struct{ subject.Core[*small.Message] }

func TestRuleNamesTheMissingMethod(t *testing.T) {
	newCore := func(h *subject.Host) (subject.Core[*small.Message], error) {
		core, err := small.New(h)
		return unexplained{core}, err
	}
	under := subject.Stepped[*small.Message]{Name: "small", New: newCore}.Subject()
	r := load(t, "rules/one-vote-per-term").Run(1, scenarios.Options{Subject: under})
	require.Contains(t, r.Rules[0].String(), "the core has no method Explain")
	require.Equal(t, "lacks the feature named_rpcs, which needs the method Explain", under.WhyLacks(subject.NamedRPCs))
	under.Lacks = []string{subject.PreVote}
	require.Equal(t, "lacks the feature pre_vote", under.WhyLacks(subject.PreVote))
}
