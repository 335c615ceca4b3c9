package verdict_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

func TestRunsStayWithinTheMemoryLimit(t *testing.T) {
	tier.Require(t, tier.CI)
	const limit = "128MiB"
	if os.Getenv("GOMEMLIMIT") != limit {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), "GOMEMLIMIT="+limit)
		out, err := child.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return
	}
	run := func(cluster string) scenarios.Result {
		path := filepath.Join(t.TempDir(), "hour.yaml")
		text := "name: hour\nduration: 1h\nclients: {count: 4, rate: 50/s}\n" +
			"expect: [{always: safety}, {history: linearizable}]\ncluster: " + cluster
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		file, err := scenarios.Load(path)
		require.NoError(t, err)
		return file.Run(1, scenarios.Options{})
	}
	res := run("{nodes: 3}")
	require.Equal(t, scenarios.Error, res.Verdict)
	require.Regexp(t, `^out of memory .*set cluster.snapshot_every`, res.Detail)

	res = run("{nodes: 3, snapshot_every: 1000}")
	require.Equal(t, scenarios.Pass, res.Verdict, res.Detail)
	require.NotNil(t, res.Linearizability)
}
