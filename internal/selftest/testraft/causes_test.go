package main_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

// failRule runs a rule that a switch must fail.
func failRule(t *testing.T, flag, name string) (*scenarios.Result, *scenarios.Replay) {
	under, err := server.Open(buildServer(t), flag)
	require.NoError(t, err)
	f, o := explained{scenario: name}.load(t), scenarios.Options{Subject: under}
	r := f.Run(1, o)
	require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
	return &r, f.Again(&r, o)
}

func TestOneLostChangeIsNamedWithItsRemedy(t *testing.T) {
	t.Parallel()
	r, again := failRule(t, "-bug=no-dir-sync", rule.DurableEntries)
	require.Equal(t, failure.UnsyncedName, r.Fields.Storage.Class)

	draft := again.Draft()
	require.True(t, again.ComparesRuns(), "a draft makes no comparison")
	require.NotContains(t, draft.Summary+draft.Rule, "sync", "only a comparison shows the cause")

	x := again.Explain()
	file := "/node/term.json"
	if r.Code == "entry-forgotten" {
		file = "/node/log.json"
	}
	require.Contains(t, x.Summary, "had undone the rename of "+file)
	for _, line := range x.Lost {
		require.Contains(t, line, file)
	}
	require.Contains(t, x.Text(), "sync the directory")
}

func TestFileThatSilencesItsNodeIsNoCause(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	o := withFlags(t, buildServer(t), "-bug=no-dir-sync", "-option=pin-silences")
	f := scenariotest.Parse(t, `
duration: 6s
timeline:
  - {at: 1ms, disk: {unsynced: lost}}
  - {during: 2900ms..5s, hold: {from: all, to: all, messages: [AppendEntries, RequestVote]}}
  - {during: 3s..3100ms, crash: leader}
expect: [{always: safety}]`)
	r := f.Run(1, o)
	require.Equal(t, "durable-promises", r.Property, r.Line())
	require.Equal(t, "/node/pin.json", r.LostFiles[0], "the latest change is the first suspect")
	require.NotContains(t, new(f.Again(&r, o).Explain()).Text(), "if only the changes to /node/pin.json")
}

func TestRecordsAfterATornOneAreNamed(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	_, again := failRule(t, "-storage=torn-record-kept", rule.CrashRecovery)
	x := again.Explain()
	require.Contains(t, x.Summary, "later records in /node/journal follow a write")
	require.Contains(t, x.Text(), "truncate the file")
}

func TestCompactionWithoutSnapshotsFailsProgress(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for _, name := range []string{rule.Snapshots, rule.SnapshotRecovery} {
		r, _ := failRule(t, "-option=snapshot-never-sent", name)
		require.Equal(t, "progress", r.Property, r.Line())
	}
}
