package integration_test

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/model/library"
	"raftsim/internal/model/rule"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

const laggingFollower = `
duration: 14s
cluster: {nodes: 3}
clients: {count: 1, rate: 15/s, mix: {put: 100%}}
timeline:
  - {during: 4s..10s, crash: follower}
expect: audit
`

// simultaneousSnapshots lets a leader's attempts to send a snapshot reach a follower together.
const simultaneousSnapshots = `
duration: 34s
cluster: {nodes: 3}
clients: {count: 1, rate: 2/s, mix: {put: 100%}}
timeline:
  - {during: 10ms..8s, crash: n3}
  - {during: 7s..30s, hold: {to: n3, messages: [InstallSnapshot]}}
  - {during: 29900ms..30100ms, pause: n3}
  - {during: 30050ms..34s, hold: {to: n3}}
`

// buildApplication builds examples/library with the switches in testdata, and returns its server file.
func buildApplication(t *testing.T) string {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../../../../examples/library")))
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata")))
	main := filepath.Join(dir, "main.go")
	text, err := os.ReadFile(main)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(main, bytes.Replace(text, []byte("raft.NewRaft"), []byte("newBrokenRaft"), 1), 0o600))
	nativetest.BuildVariant(t, filepath.Join(dir, "settings"), "../../../../examples/library", dir)
	return filepath.Join(dir, "server.yaml")
}

// The follower's threads decide the order of the snapshots, and in most runs the newest is not the last.
func TestOlderSnapshotIsTheLibrarysBug(t *testing.T) {
	under, err := server.Open(buildApplication(t), "-eager")
	require.NoError(t, err)
	for seed := range uint64(20) {
		r := scenariotest.Parse(t, simultaneousSnapshots).Run(seed+1, scenarios.Options{Subject: under})
		if r.Code == "entry-deleted" {
			require.Equal(t, "hashicorp/older-snapshot", r.Fields.LibraryBug, "%s\n%s", r.Line(), r.Fields.LibraryEvidence)
			return
		}
	}
	t.Fatal("the bug did not show")
}

// The writes end early, so that the leader has no later snapshot that would repair the follower.
func TestOwnSnapshotIsTheLibrarysBug(t *testing.T) {
	const lagsWhileSnapshotting = `
duration: 40s
cluster: {nodes: 3}
clients: {count: 1, rate: 0.01/s, mix: {put: 100%}}
timeline:
  - {at: 4s, burst: {requests: 8, within: 1s}}
  - {during: 7s..25s, partition: [[n3], [n1, n2]]}
  - {at: 11s, burst: {requests: 30, within: 2s}}
`
	under, err := server.Open(buildApplication(t), "-eager", "-slow=127.0.1.3")
	require.NoError(t, err)
	for seed := range uint64(10) {
		r := scenariotest.Parse(t, lagsWhileSnapshotting).Run(seed+1, scenarios.Options{Subject: under})
		if r.Code == "entry-deleted" {
			require.Equal(t, "hashicorp/own-snapshot", r.Fields.LibraryBug, r.Line())
			return
		}
	}
	t.Fatal("the bug did not show")
}

// Every matcher sees each of these failures, and none may claim it.
func TestBrokenStoreIsNoLibraryBug(t *testing.T) {
	file := buildApplication(t)
	for bug, name := range map[string]string{
		"refuses-gaps": "", "deletes-too-much": "", "oldest-snapshot": "",
		"volatile-entries": rule.DurableEntries, "volatile-vote": rule.DurableVotes, "volatile-term": rule.DurableVotes,
	} {
		t.Run(bug, func(t *testing.T) {
			under, err := server.Open(file, "-bug="+bug)
			require.NoError(t, err)
			f := scenariotest.Parse(t, laggingFollower)
			if name != "" {
				f, err = scenarios.Load("rules/" + name)
				require.NoError(t, err)
			}
			// The library's own bugs may occur too, so the run continues after them, as with --known library.
			own := func(r scenarios.Result) bool { return r.Verdict == scenarios.Violation && r.Fields.LibraryBug == "" }
			for seed := range uint64(4) {
				r := f.Run(seed+1, scenarios.Options{Subject: under, Continue: []string{library.All}})
				t.Log(r.ID, r.Fields.LibraryBug, r.Fields.LibraryEvidence)
				if r.Verdict != scenarios.Pass {
					require.True(t, slices.ContainsFunc(r.Split(), own), r.Line())
					return
				}
			}
			t.Fatal("the bug did not show")
		})
	}
}
