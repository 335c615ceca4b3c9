package commands

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
)

// staleReads returns a scenario that fails with a stale lease read. It ends in the list of expectations.
func staleReads(t *testing.T) string {
	t.Helper()
	f, err := scenarios.Load("lease-beyond-bound")
	require.NoError(t, err)
	return strings.Replace(string(f.Source), "violates: linearizability", "history: linearizable", 1)
}

func TestMissedExpectationDoesNotHideAStaleRead(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": staleReads(t) + `  - {during: 1s..5s, elections: "> 100"}`})
	got := raftsim(t, "run", "a.yaml", "--seed", "1", "--json", "--without", "refinement")
	require.Equal(t, "linearizability", records(t, got.out)[0].Property)
	got = raftsim(t, "run", "a.yaml@cluster={nodes: 3}", "--seed", "1", "--json")
	require.Equal(t, "counts", records(t, got.out)[0].Property)
}

func TestKnownFailureLimitedToAReadMode(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": staleReads(t)})
	got := raftsim(t, "fuzz", "a.yaml", "--count", "8", "--out", "a.jsonl", "--details")
	entries := knownEntry.FindAllString(got.out, -1)
	require.NotEmpty(t, entries, got)
	for mode, want := range map[string]int{"lease": console.ExitPass, "index": console.ExitViolation} {
		limit := "  reads: " + mode + "\n"
		require.NoError(t, os.WriteFile("known.yaml", []byte(strings.Join(entries, limit)+limit), 0o666))
		require.Equal(t, want, raftsim(t, "merge", "a.jsonl", "--known", "known.yaml").code, mode)
	}
}

func TestFuzzReportsUncheckedLiveness(t *testing.T) {
	withoutDeclaration(t)
	inFolder(t, map[string]string{"a.yaml": "name: a\nduration: 1s\ncluster: {election_timeout: 150ms..150ms}\n"})
	require.Contains(t, exits(t, console.ExitInconclusive, "fuzz --details a.yaml --count 10"),
		"cannot check progress: with election_timeout 150ms and latency")
	require.NotContains(t, raftsim(t, "fuzz", "--details", "basic-election", "--count", "3").out, "not tested")
}

func TestTimeLimitCompletesTheRunInProgress(t *testing.T) {
	const limit = 200 * time.Millisecond
	slow, started := mine("v1"), false
	slow.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if !started {
			started = true
			time.Sleep(2 * limit)
		}
		return replica.New(o)(id, env)
	}
	got := mysim(t, slow, "fuzz", "leader-failure", "--workers", "1", "--time", limit.String())
	if !started {
		t.Skip("the time limit passed before the first run")
	}
	require.Equal(t, console.ExitPass, got.code, got)
}

func TestJUnitListsSkippedScenarios(t *testing.T) {
	inFolder(t, nil)
	raftsim(t, strings.Fields("run leader-failure basic-election --skip-faults crash --seed 1 --junit r.xml")...)
	report, err := os.ReadFile("r.xml")
	require.NoError(t, err)
	require.Regexp(t, `name="leader-failure".*\s*<skipped message="the fault crash is not selected"`, string(report))
}
