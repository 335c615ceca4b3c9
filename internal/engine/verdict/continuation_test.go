package verdict_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/sim"
)

const withHistory = "duration: 3s\ncluster: {nodes: 3}" + scenariotest.Clients + "expect: [history: linearizable]\n"

// reporting returns options under which each code is reported once, 10 ms apart.
func reporting(codes ...string) scenarios.Options {
	return scenarios.Options{Start: func(w *sim.World) {
		for i, code := range codes {
			w.At(time.Duration(i+1)*10*time.Millisecond, func() {
				w.Report(&failure.Kind{Check: script.Assertion, Code: code, Detail: "failed"}, failure.Fields{})
			})
		}
	}}
}

func TestReportedFailuresDoNotEndTheRun(t *testing.T) {
	r := scenariotest.Play(t, withHistory, reporting("a", "b", "a"))
	require.Equal(t, []string{"assertion/a", "assertion/b"}, scenariotest.FailureIDs(r))
	require.Equal(t, 10*time.Millisecond, r.At)
	require.GreaterOrEqual(t, r.Virtual, 3*time.Second)
	require.NotNil(t, r.Linearizability)

	o := reporting("a", "b", "c")
	o.Failure = "assertion/b"
	r = scenariotest.Play(t, withHistory, o)
	require.Equal(t, []string{"assertion/b", "assertion/a"}, scenariotest.FailureIDs(r))
	require.Equal(t, 20*time.Millisecond, r.Virtual)
}

func TestTooManyDistinctFailuresEndTheRun(t *testing.T) {
	var codes []string
	for i := range 200 {
		codes = append(codes, fmt.Sprint("code-", i))
	}
	require.Len(t, scenariotest.FailureIDs(scenariotest.Play(t, withHistory, reporting(codes...))), 101)
}

func TestExpectedViolationHidesNoOtherFailure(t *testing.T) {
	const text = "duration: 1s\ncluster: {nodes: 3}\nexpect: [{by: 100ms, leader: elected}, violates: assertion]"
	r := scenariotest.Play(t, text, reporting("a", "b"))
	scenariotest.RequireViolation(t, r, scenarios.ExpectedViolation, "but got leader-elected")
	r = scenariotest.Play(t, "duration: 1s\nexpect: [violates: assertion]", reporting("a", "b"))
	require.Equal(t, scenarios.Pass, r.Verdict)
	r = scenariotest.Play(t, "duration: 1s\nexpect: [violates: assertion/c]", reporting("a"))
	scenariotest.RequireViolation(t, r, scenarios.ExpectedViolation, "expected a violation of assertion/c")
}

// lyingEnv answers reads with values that no client wrote.
type lyingEnv struct{ nodeenv.Env }

func (l lyingEnv) Answer(client nodeenv.ClientID, r *nodeenv.Response) {
	if r.Result.Value != "" {
		r.Result.Value += "?"
	}
	l.Env.Answer(client, r)
}

func TestRunContinuesAfterAKnownExit(t *testing.T) {
	boots := 0
	o := scenarios.Options{Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if id == 1 {
			boots++
			return nil, errors.New("bad file")
		}
		return replica.New(o)(id, lyingEnv{env})
	}}
	require.Equal(t, []string{"no-panic/boot-refused"}, scenariotest.FailureIDs(scenariotest.Play(t, withHistory, o)))

	boots, o.Continue = 0, []string{"no-panic/boot-refused"}
	r := scenariotest.Play(t, withHistory, o)
	require.Equal(t, []string{"no-panic/boot-refused", "linearizability/wrong-read"}, scenariotest.FailureIDs(r))
	require.Equal(t, 4, boots, "the node is restarted three times")
	require.Contains(t, r.NotJudged, "progress: availability after the failure no-panic/boot-refused")
}

// crash is the exit of a program that has printed a stack trace.
type crash struct{ message, stack string }

func (c crash) Error() string { return c.message }
func (c crash) Stack() string { return c.stack }

func TestKnownExitHidesNoOtherExit(t *testing.T) {
	at := func(line int) string { return fmt.Sprintf(`File "raft.py", line %d, in load`, line) }
	for name, c := range map[string]struct {
		first, later crash
		failures     int
	}{
		"same cause":    {crash{"KeyError: 3", at(7)}, crash{"KeyError: 4", at(7)}, 1},
		"other site":    {crash{"KeyError: 3", at(7)}, crash{"KeyError: 3", at(9)}, 2},
		"other line":    {crash{"raft.go:12: corrupt", ""}, crash{"raft.go:80: corrupt", ""}, 2},
		"other signal":  {crash{"killed by signal 6", ""}, crash{"killed by signal 11", ""}, 2},
		"other message": {crash{"no snapshot", ""}, crash{"no log", ""}, 2},
	} {
		next := c.first
		o := scenarios.Options{Continue: []string{script.NoPanic}}
		o.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
			if id != 1 {
				return replica.New(o)(id, env)
			}
			err := next
			next = c.later
			return nil, err
		}
		require.Len(t, scenariotest.FailureIDs(scenariotest.Play(t, withHistory, o)), c.failures, name)
	}
}

func TestKnownStallInvalidatesOnlyAvailability(t *testing.T) {
	const text = "duration: 2s\ncluster: {nodes: 3}" + scenariotest.Clients + "expect: [{commits: '> 5'}]"
	o := scenariotest.Deaf
	stall := scenariotest.Play(t, text, o)
	require.Equal(t, script.Progress, stall.Property)
	o.Continue = []string{script.Progress}
	require.Equal(t, []string{stall.ID, "unchecked/cannot-check"}, scenariotest.FailureIDs(scenariotest.Play(t, text, o)),
		"the missing commits may follow from the stall, so they are not shown")

	o.Continue, o.Start = []string{script.Progress, "assertion/former"}, func(w *sim.World) {
		fields := failure.Fields{CodesWas: []string{"assertion/former"}}
		w.At(0, func() { w.Report(&failure.Kind{Check: script.Assertion, Code: "current"}, fields) })
	}
	require.Contains(t, scenariotest.FailureIDs(scenariotest.Play(t, text, o)), "unchecked/cannot-check",
		"a former code is known too")
}

func TestHiddenAbortStillChecksTheHistorySoFar(t *testing.T) {
	o := scenarios.Options{Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		return replica.New(o)(id, lyingEnv{env})
	}}
	o.Continue, o.Script = []string{script.NoPanic}, func(r *scenarios.Run) {
		r.At(2*time.Second, func() {
			r.Watch().Found(observe.Finding{Property: script.NoPanic, Code: failure.Halt.Code, Origin: failure.FromExit})
			r.Watch().Found(observe.Finding{
				Property: script.Progress, Code: failure.MessageStorm.Code, Origin: failure.FromAbort,
			})
		})
	}
	r := scenariotest.Play(t, withHistory, o)
	require.Equal(t, []string{"no-panic/halt", "linearizability/wrong-read"}, scenariotest.FailureIDs(r))
	require.Equal(t, 2*time.Second, r.Virtual)
}

func TestKnownPanicStillChecksTheHistorySoFar(t *testing.T) {
	o := scenarios.Options{Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if env.(interface{ World() *sim.World }).World().Boots(id) > 1 {
			panic("restarted")
		}
		return replica.New(o)(id, lyingEnv{env})
	}}
	o.Continue = []string{"no-panic/panic"}
	r := scenariotest.Play(t, withHistory+"timeline: [{during: 2s..2500ms, crash: n1}]", o)
	require.ElementsMatch(t, []string{"no-panic/panic", "linearizability/wrong-read"}, scenariotest.FailureIDs(r))
}

func TestFailureListsTheFaultsThatATestHasInjectedBeforeIt(t *testing.T) {
	for refusedBoot, crashed := range map[int]bool{1: false, 2: true} {
		boots := 0
		o := scenarios.Options{Continue: []string{"no-panic/boot-refused"}}
		o.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
			if id == 1 {
				boots++
			}
			if id == 1 && boots == refusedBoot {
				return nil, errors.New("bad file")
			}
			return replica.New(o)(id, env)
		}
		r := scenariotest.Play(t, "duration: 2s\nexpect: [rule: power-failure]"+scenariotest.Writers, o)
		require.Equal(t, "boot-refused", r.Code, r.Line())
		isCrash := func(f scenarios.Fault) bool { return f.Kind == "crash" && f.Fired > 0 }
		require.True(t, slices.ContainsFunc(r.AllFaults, isCrash))
		require.Equal(t, crashed, slices.ContainsFunc(r.Faults, isCrash))
	}
}
