package main_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subject/server"
)

// These tests cover deliberate designs: each passes once it is declared, and the declaration hides no other bug.

// openWith opens a server file of this directory with further lines, which are under client if they are indented.
func openWith(t *testing.T, name, lines string, flags ...string) *subject.Subject {
	t.Helper()
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	file := buildServer(t)
	require.NoError(t, os.WriteFile(file, append(text, lines...), 0o600))
	under, err := server.Open(file, flags...)
	require.NoError(t, err)
	return under
}

// requireCaught requires a rule's test to fail within a few seeds, and returns that run.
func requireCaught(t *testing.T, under *subject.Subject, name string) (r scenarios.Result) {
	t.Helper()
	for seed := uint64(1); seed <= 4 && r.Verdict != scenarios.Violation; seed++ {
		r = runRule(t, under, name, seed)
	}
	require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
	return r
}

// requireHeld requires a rule to hold within a few seeds, and returns the last run.
func requireHeld(t *testing.T, under *subject.Subject, name string) (r scenarios.Result) {
	t.Helper()
	var sum rule.Evidence
	for seed := uint64(1); seed <= 4 && sum.Outcome() != rule.Held; seed++ {
		r = runRule(t, under, name, seed)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		sum.Add(&r.Rules[0])
	}
	require.Equal(t, rule.Held, sum.Outcome(), sum.String())
	return r
}

const writesEarly = "client: {writes: early}\n"

func TestEarlyAnswersCanBeDeclared(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const design = "-bug=answer-before-commit"
	r := requireCaught(t, openWith(t, "server.yaml", "", design), rule.AnswerAfterCommit)
	require.Contains(t, r.Detail+"\n", "set "+writesEarly)

	for _, declaration := range []string{writesEarly, "  unknown: [200]\n"} {
		r = requireHeld(t, openWith(t, "server.yaml", declaration, design), rule.FreshReads)
		require.Contains(t, r.Exemptions, "writes-only-accepted")
	}
}

func TestLateAnswersGetNoAdviceToDeclareThemEarly(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	r := requireCaught(t, openWith(t, "server.yaml", "", "-bug=answer-by-index"), rule.AnswerAfterCommit)
	require.Equal(t, "answered-before-commit", r.Code, r.Line())
	require.NotContains(t, r.Detail, "writes: early")
}

func TestStaleReadsMustCatchUp(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	run := func(flags ...string) (scenarios.Result, *scenarios.Replay) {
		o := withFlags(t, extendedServer(t, "server.yaml", "  reads: stale\n"), append(flags, "-bug=local-read")...)
		f, err := scenarios.LoadFor(o.Subject, "cases/leader-failure")
		require.NoError(t, err)
		r := f.Run(1, o)
		return r, f.Again(&r, o)
	}
	r, _ := run()
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	r, again := run("-option=apply-stops")
	require.Equal(t, "progress/write-never-visible", r.ID, r.Line())
	require.Contains(t, new(again.Explain()).Text(), "no change: no read at the leader returns a new write")
}

func TestEarlyAnswersHideNoOtherBug(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	want := map[string]string{
		"local-read/" + rule.FreshReads:            "linearizability/",
		"entries-not-saved/" + rule.DurableEntries: "durable-promises/",
		"snapshot-drops-suffix/snapshots":          "durable-promises/",
	}
	for pair, id := range want {
		bug, name, _ := strings.Cut(pair, "/")
		t.Run(bug, func(t *testing.T) {
			under := openWith(t, "server.yaml", writesEarly, "-bug=answer-before-commit,"+bug)
			require.Contains(t, requireCaught(t, under, name).ID, id)
		})
	}
}

// An isolated leader answers every write, so clients must notice by themselves that they should leave it.
func TestEarlyAnswersDoNotKeepClientsAtADeposedLeader(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	for name, client := range map[string]string{
		"stale reads": string(text) + "  reads: stale\n",
		"no reads":    regexp.MustCompile(` +read: .*\n`).ReplaceAllString(string(text), "  guess: false\n"),
	} {
		require.NoError(t, os.WriteFile(file, []byte(client+writesEarly), 0o600))
		o := withFlags(t, file, "-bug=answer-before-commit,local-read")
		f, err := scenarios.LoadFor(o.Subject, "cases/log-inconsistency")
		require.NoError(t, err)
		var r scenarios.Result
		for seed := uint64(1); seed <= 3 && !r.States.Has(script.StateConflictTruncated); seed++ {
			r = f.Run(seed, o)
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		}
		require.True(t, r.States.Has(script.StateConflictTruncated), name)
	}
}

func TestWaiversHideNoOtherBug(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for _, c := range []struct{ waiver, rule, design, code, other string }{
		{"promises/removed-leader", "only-voters", "removed-leader-stays", "removed-leader-leads", "removed-leader-counts"},
		{"promises/transfer", "transfers", "transfer-before-catch-up", "successor-lags", "transfer-skips-log-check"},
	} {
		t.Run(c.design, func(t *testing.T) {
			r := requireCaught(t, openWith(t, "members.yaml", "", "-bug="+c.design), c.rule)
			require.Equal(t, c.code, r.Code)
			waive := "waive: [" + c.waiver + "]\n"
			require.Contains(t, r.Detail+"\n", "set "+waive)

			r = requireHeld(t, openWith(t, "members.yaml", waive, "-bug="+c.design), c.rule)
			require.Contains(t, r.Exemptions, "waived")
			require.Contains(t, r.NotJudged, c.waiver+": the server file waives it")

			r = requireCaught(t, openWith(t, "members.yaml", waive, "-bug="+c.design+","+c.other), c.rule)
			require.NotEqual(t, c.code, r.Code)
		})
	}
}

func TestRemovedLeaderWaiverCoversEveryRemoval(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	under := openWith(t, "members.yaml", "waive: [promises/removed-leader]\n", "-bug=removed-leader-stays")
	for _, text := range []string{
		"duration: 8s\ncluster: {nodes: 4}\ntimeline: [{at: 3s, remove: leader}]\nexpect: [{liveness: {within: 20s}}]",
		"duration: 2s\ncluster: {nodes: 4}\nexpect: [{interrupt: leader-removal}]",
	} {
		r := scenariotest.Play(t, text, scenarios.Options{Subject: under})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	}
}

func TestWaivedInvariantLeavesTheOthers(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const waive = "waive: [durable-promises]\n"
	r := runRule(t, openWith(t, "server.yaml", waive, "-bug=vote-not-saved"), rule.DurableVotes, 1)
	require.NotEqual(t, "durable-promises", r.Property, r.Line())
	require.NotEqual(t, rule.Held, r.Rules[0].Outcome())
	requireCaught(t, openWith(t, "server.yaml", waive, "-bug=no-log-comparison"), "up-to-date-logs")
}

func TestSuccessorMayWaitForItsEntries(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	requireHeld(t, openWith(t, "members.yaml", "", "-quirk=successor-waits"), "transfers")
}

// A second request finds the successor caught up, and succeeds.
func TestTransferThatStallsAfterCatchUpIsNotHeld(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	r := runRule(t, openWith(t, "members.yaml", "", "-bug=hand-over-only-at-once"), "transfers", 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	missing := r.Rules[0].Missing()
	require.NotEmpty(t, missing)
	require.Equal(t, "transfer(s) to a follower that lagged", missing[0].What)
}
