package main_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/retest"
	"raftsim/internal/hosts/server/survey"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

// firstFailure runs the trials with one fault that a default run would plan for some activities. It returns the first
// that does not pass with its explanation, or else the last.
func firstFailure(t *testing.T, o scenarios.Options, fault string, activities ...string) (scenarios.Result, string) {
	run := func(trial interruption.Trial) (scenarios.File, scenarios.Result) {
		f, err := scenarios.LoadFor(o.Subject, trial.Path())
		require.NoError(t, err)
		return f, f.Run(1, o)
	}
	var recordings []*interruption.Report
	for _, activity := range activities {
		_, r := run(interruption.Trial{Activity: activity})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		recordings = append(recordings, r.Interruption)
	}
	var last scenarios.Result
	for _, trial := range interruption.Plan(recordings, nil, 1, 175) {
		if trial.Fault != fault {
			continue
		}
		f, r := run(trial)
		t.Log(trial.Path(), r.Verdict)
		if r.Verdict != scenarios.Pass {
			x := f.Again(&r, o).Explain()
			return r, x.Text()
		}
		require.True(t, r.Interruption.Tested, r.Interruption.Reason)
		last = r
	}
	require.NotNil(t, last.Interruption, "no trial had the fault")
	return last, ""
}

func withFlags(t *testing.T, file string, flags ...string) scenarios.Options {
	under, _, err := server.OpenContext(survey.ReportingBugs(t.Context()), file, flags...)
	require.NoError(t, err)
	return scenarios.Options{Subject: under}
}

func TestStallsRevealRaces(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	correct := withFlags(t, file)
	if !correct.Subject.Capabilities().Has(capability.ThreadStalls) {
		t.Skip("locks are trapped only on amd64")
	}
	r, _ := firstFailure(t, correct, interruption.Stall, interruption.Write)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	for race, activity := range map[string]string{
		"append-race": interruption.Write, "proposal-race": interruption.Write, "election-race": interruption.Election,
	} {
		r, text := firstFailure(t, withFlags(t, file, "-option="+race), interruption.Stall, activity)
		require.Equal(t, scenarios.Violation, r.Verdict, race)
		require.Regexp(t, `a thread of n\d stalls for 4s before a lock in node\.`, text)
		require.Regexp(t, `the fault stall interrupts the step \S+; messages to and from n\d are held`, text)
	}
}

func TestSyncStallsForFourElectionTimeouts(t *testing.T) {
	t.Parallel()
	o := withFlags(t, buildServer(t), "-storage=correct")
	if !o.Subject.Capabilities().Has(capability.ThreadStalls) {
		t.Skip("threads are stalled only on amd64")
	}
	var length time.Duration
	o.AtEnd = func(r *scenarios.Run) { length = r.World().Drive(r.World().Faults().LastStall().Nodes[0]).StallTime }
	f, err := scenarios.LoadFor(o.Subject, "interrupt/write/target-syncs-journal/stall")
	require.NoError(t, err)
	r := f.Run(1, o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Equal(t, 4*time.Second, length)
}

func TestRetestOfARaceStallsEveryLock(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	run := func(flags ...string) retest.Result {
		o := withFlags(t, file, flags...)
		if !o.Subject.Capabilities().Has(capability.ThreadStalls) {
			t.Skip("locks are trapped only on amd64")
		}
		f, err := scenarios.LoadFor(o.Subject, "interrupt/write/leader-locks-in-a-removed-function/stall")
		require.NoError(t, err)
		saved := &retest.Finding{Check: "election-safety", Examples: []retest.Example{{File: f, Seeds: []uint64{1}}}}
		return retest.Run(t.Context(), saved, retest.Options{Run: o, Limit: 1})
	}
	require.EqualValues(t, 1, run().Provoked)
	require.NotNil(t, run("-option=proposal-race").Failed)
}

func TestLostWakeupIsFound(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	for flag, want := range map[string]string{
		"-option=wakeup-lost": "progress/needs-traffic", "-option=late-waiter": "progress/commit-unanswered",
		"-quirk=clients-poll": "", "-quirk=short-deadlines": "",
	} {
		o := withFlags(t, file, flag)
		f, err := scenarios.LoadFor(o.Subject, "interrupt/write")
		require.NoError(t, err)
		for seed := uint64(1); seed <= 2; seed++ {
			r := f.Run(seed, o)
			require.Equal(t, want, r.ID, r.Line())
		}
	}
}

func TestSlowPairOfWritesIsNoLostWakeup(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, []byte(strings.Replace(string(text), "500ms..1s", "28ms..32ms", 1)), 0o600))
	o := withFlags(t, file, "-quirk=clients-poll,serial-clients", "-election-min=28ms", "-election-max=32ms",
		"-heartbeat=20ms")
	f, err := scenarios.LoadFor(o.Subject, "interrupt/write")
	require.NoError(t, err)
	r := f.Run(1, o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}

func TestLostAnswerIsNoUnansweredCommit(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	o := withFlags(t, buildServer(t))
	const text = "duration: 1ms\nnetwork: {latency: 5ms..40ms, loss: 10%}\nclients: {count: 1, timeout: 500ms}\n" +
		"expect: [{interrupt: write}]"
	for seed := uint64(1); seed <= 3; seed++ {
		r := scenariotest.Parse(t, text).Run(seed, o)
		require.NotEqual(t, scenarios.Violation, r.Verdict, r.Line())
	}
}
