package integration_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/recall"
	"raftsim/internal/util/tier"
)

func TestFailuresAreRemembered(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Setenv("RAFTSIM_CACHE", "")
	t.Setenv(recall.Variable, t.TempDir())
	root := t.TempDir()
	dir := filepath.Join(root, "scenarios")
	require.NoError(t, os.Mkdir(dir, 0o777))
	for name, text := range map[string]string{
		"../go.mod": "module raftsim\n", "mine-a.yaml": fails, "mine-b.yaml": passes, "mine-c.yaml": fails,
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666))
	}
	cmd := exec.CommandContext(t.Context(), raftTests(t), "-test.run=^TestScenarios$/^mine", "-seeds=5..6")
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	require.Error(t, err)
	require.Regexp(t, `explain: go test .*raftsim/scenarios -run \S+mine-a\S+ -seed [56]\n`, string(out))

	for working, prefix := range map[string]string{root: "scenarios", dir: ""} {
		var paths []string
		for _, f := range recall.OpenIn(recall.Dir(), working, "raftsim").For(nil).Load().Open() {
			require.Contains(t, []uint64{5, 6}, f.Runs[0].Seed)
			paths = append(paths, f.Runs[0].Path)
		}
		require.Equal(t, []string{filepath.Join(prefix, "mine-a.yaml"), filepath.Join(prefix, "mine-c.yaml")}, paths)
	}
}
