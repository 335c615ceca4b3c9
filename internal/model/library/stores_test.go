package library_test

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server"
	"raftsim/internal/model/library"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

const laggingFollower = `
duration: 14s
cluster: {nodes: 3}
clients: {count: 1, rate: 15/s, mix: {put: 100%}}
timeline:
  - {during: 4s..10s, crash: follower}
expect: audit
`

// Every matcher sees each of these failures, and none may claim it.
func TestBrokenStoreIsNoLibraryBug(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../../../examples/library")))
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata")))
	main := filepath.Join(dir, "main.go")
	text, err := os.ReadFile(main)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(main, bytes.Replace(text, []byte("raft.NewRaft"), []byte("newBrokenRaft"), 1), 0o600))
	nativetest.Go(t, "-C", dir, "build", "-trimpath", "-buildvcs=false", "-o", "settings", ".")

	for bug, name := range map[string]string{
		"refuses-gaps": "", "deletes-too-much": "", "oldest-snapshot": "",
		"volatile-entries": rule.DurableEntries, "volatile-vote": rule.DurableVotes, "volatile-term": rule.DurableVotes,
	} {
		t.Run(bug, func(t *testing.T) {
			under, err := server.Open(filepath.Join(dir, "server.yaml"), "-bug="+bug)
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
