package integration_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

// Each case edits raft/ through an overlay, runs go test as a learner does, and then runs the printed command.
func TestEditOfRaftLeadsToTheBug(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, c := range []struct {
		name, file, old, edited, rule string
	}{
		{
			name: "refused vote restarts the timer", file: "election.go",
			old: "req := &m.RequestVote", edited: "c.resetElection(now); req := &m.RequestVote",
			rule: "restarts its election timer only when",
		},
		{
			name: "commit beyond the verified entries", file: "append.go",
			old: "c.commit(min(a.Commit, match))", edited: "c.commit(min(a.Commit, c.log.last))",
			rule: "in Raft, ",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			overlay := editRaft(t, c.file, c.old, c.edited)
			fail := func(dir, command string) string {
				cmd := exec.CommandContext(t.Context(), "go", strings.Fields(command)[1:]...)
				cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOFLAGS="+os.Getenv("GOFLAGS")+" '-overlay="+overlay+"'")
				out, err := cmd.CombinedOutput()
				require.Error(t, err, "%s: %s", command, out)
				return string(out)
			}
			out := fail("../..", "go test ./scenarios -short")
			require.Regexp(t, `^--- FAIL: Test(Rules|RareBugs|Scenarios) `, out)
			require.Less(t, strings.Count(out, "\n"), 40, "one bug must fit a screen: %s", out)
			require.Contains(t, out, "were skipped; -v runs them all")
			require.NotContains(t, strings.ToLower(out), "fingerprint")
			require.NotContains(t, out, "replay: raftsim ", "an installed raftsim lacks the edit")

			summary := regexp.MustCompile(`Start with (\S+) in .*\n  explain: (.*)\n`).FindStringSubmatch(out)
			require.NotNil(t, summary, out)
			code, explain := summary[1], summary[2]
			commands := regexp.MustCompile(regexp.QuoteMeta(explain) + `\n +replay: (.*)\n`).FindStringSubmatch(out)
			require.NotNil(t, commands, out)
			replay := commands[1]
			reports := regexp.MustCompile(code+`: (.*) \(t=.*\n +broken rule: (.*)\n`).FindAllStringSubmatch(out, -1)
			require.Len(t, reports, 1, out)
			require.Equal(t, 1, strings.Count(out, "broken rule: "), out)
			detail, rule := reports[0][1], reports[0][2]
			require.Contains(t, rule, c.rule)
			require.Contains(t, fail("../../raft", strings.ReplaceAll(explain, "'", "")), detail)
			require.Contains(t, fail("../..", replay), "\nFAIL: "+code)
			require.Contains(t, strings.Join(strings.Fields(fail("../../raft", replay+" --details")), " "), detail)
		})
	}
}

// editRaft returns the path of an overlay that replaces some text in a file of package raft.
func editRaft(t *testing.T, file, old, edited string) string {
	t.Helper()
	original, err := filepath.Abs(filepath.Join("..", "..", "raft", file))
	require.NoError(t, err)
	source, err := os.ReadFile(original)
	require.NoError(t, err)
	require.Contains(t, string(source), old)
	dir := t.TempDir()
	changed, overlay := filepath.Join(dir, file), filepath.Join(dir, "overlay.json")
	require.NoError(t, os.WriteFile(changed, []byte(strings.Replace(string(source), old, edited, 1)), 0o666))
	text, err := json.Marshal(map[string]map[string]string{"Replace": {original: changed}})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(overlay, text, 0o666))
	return overlay
}
