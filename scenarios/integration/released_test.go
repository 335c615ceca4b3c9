package integration_test

import (
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

const changedOutcomes = "testdata/changed-outcomes.txt"

func gitOutput(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "git", args...).Output()
	require.NoError(t, err, "git %v: the test needs the whole history; run git fetch --unshallow", args)
	return string(out)
}

// Users copy the shipped scenarios, and an edited copy gets no allowances. Each passed in its release, and still must.
func TestReleasedScenariosPassAsUsersFiles(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	releases := strings.Fields("1ff3bd4 7ff84d8 e3961da 763629d4 f599a76c 64b3775f 725e0c48 5159048d f77d506d " +
		"02b5e77d dbd340e2 9d143e48 4a3bc349 f5e23294 cd57f62d cfb2d900 c5833fbc")
	directories := strings.Fields(". bench mit-6.5840 regressions reports timeouts testdata/pinned")
	seen, ran, changed := map[string]bool{}, map[string]bool{}, map[string]obligation.Outcome{}
	for _, release := range releases {
		for line := range strings.Lines(gitOutput(t, "-C", "..", "ls-tree", "-r", release)) {
			fields := strings.Fields(line)
			blob, name := fields[2], fields[3]
			if seen[blob] || path.Ext(name) != ".yaml" || !slices.Contains(directories, path.Dir(name)) {
				continue
			}
			seen[blob] = true
			f, err := scenarios.Parse("copy.yaml", []byte(gitOutput(t, "cat-file", "blob", blob)+"# edited\n"))
			require.NoError(t, err, "%s:%s", release, name)
			text := string(script.Format(f.Scenario)) // most versions differ only in their comments
			if ran[text] {
				continue
			}
			ran[text] = true
			if outcome := usersOutcome(t, f); outcome != obligation.Pass {
				changed[release+":"+name] = outcome
			}
		}
	}
	require.Greater(t, len(seen), 300)
	assert.Equal(t, listedChanges(t), changed, "fix the code, or name the wrong result in %s", changedOutcomes)
}

func usersOutcome(t *testing.T, f scenarios.File) obligation.Outcome {
	t.Helper()
	most := uint64(2)
	if tier.Includes(t, tier.All) {
		most = 20
	}
	first := f.Scenario.Seeds[0]
	first.Last = min(first.Last, first.First+most-1)
	runner := assess.NewRunner(assess.Request{Tests: []assess.Test{{File: f, Seeds: script.Seeds{first}}}})
	runner.Observer = assess.Each(func(r, _ *scenarios.Result) {
		if r.Verdict != scenarios.Pass {
			t.Logf("%s, seed %d: %s", r.Scenario, r.Seed, r.Line())
		}
	})
	require.NoError(t, runner.Run(t.Context()))
	return runner.Decide().Outcome
}

func listedChanges(t *testing.T) map[string]obligation.Outcome {
	t.Helper()
	text, err := os.ReadFile(changedOutcomes)
	require.NoError(t, err)
	listed := map[string]obligation.Outcome{}
	for line := range strings.Lines(string(text)) {
		if fields := strings.Fields(line); len(fields) > 0 && fields[0] != "#" {
			require.Greater(t, len(fields), 2, "name the wrong result that this change corrects: %s", line)
			listed[fields[0]] = obligation.Outcome(fields[1])
		}
	}
	return listed
}
