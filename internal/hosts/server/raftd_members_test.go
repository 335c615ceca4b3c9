package server_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/rebuild"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/util/testcache"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

const staleMembers = "testdata/regressions/stale-members"

// The short timeouts end before the partition does.
const staleMembersActions = `actions:
  add: [{command: [raftd, member, add, "n9={ip}:7109", --learner]}]
  demote: [{command: [raftd, member, demote, n1], accept: 'n1\tlearner'}]
  promote: [{command: [raftd, member, promote, n1, --timeout=2s]}]
  remove: [{command: [raftd, member, remove, n9, --timeout=4s]}]
`

func TestRaftdConfirmsItsMembers(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	require.NoError(t, testcache.DependOnModule())
	checkout, err := mutation.Open(".")
	require.NoError(t, err)
	mutant, err := checkout.Find(staleMembers + mutation.Extension)
	require.NoError(t, err)
	edits, err := mutant.Apply(checkout.Root)
	require.NoError(t, err)
	mutated := rebuild.Overlay{}
	for name, text := range edits {
		mutated[filepath.Join(checkout.Root, name)] = text
	}

	outcomes := runStaleMembers(t, nil)
	require.Regexp(t, "promote: .*n1 cannot confirm that it is still the leader", outcomes)
	require.Regexp(t, "remove: .*timed out", outcomes)

	outcomes = runStaleMembers(t, mutated)
	require.Contains(t, outcomes, "promote: done")
	require.Regexp(t, "remove: .*n9: no such member", outcomes)
}

// runStaleMembers builds raftd with an overlay, runs the scenario, and returns the outcomes of its actions.
func runStaleMembers(t *testing.T, overlay rebuild.Overlay) string {
	t.Helper()
	program, err := rebuild.Target{Package: "raftsim/cmd/raftd"}.Build(t.Context(), t.TempDir(), overlay)
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.Rename(program, filepath.Join(dir, "raftd")))
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	text, _ := serverfile.Builtin("raftd")
	file := filepath.Join(dir, "raftd.yaml")
	withActions := strings.Replace(string(text), "actions:\n", staleMembersActions, 1)
	require.NoError(t, os.WriteFile(file, []byte(withActions), 0o600))

	o, outcomes := open(t, file), ""
	o.Log = func(at time.Duration, _ raftdef.NodeID, line string) {
		if strings.Contains(line, "raftsim: ") {
			outcomes += at.String() + " " + line + "\n"
		}
	}
	scenario, err := scenarios.Load(staleMembers + ".yaml")
	require.NoError(t, err)
	r := scenario.Run(1, o)
	t.Log(outcomes)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Regexp(t, "(?s)add: done.*remove: ", outcomes)
	require.Regexp(t, "(?s)demote: done.*promote: ", outcomes)
	return outcomes
}
