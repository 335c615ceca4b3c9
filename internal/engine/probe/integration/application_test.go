package integration_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/model/rule"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

// buildApplication builds the example on hashicorp/raft with the state machine in testdata. It returns the server
// file.
func buildApplication(t *testing.T) string {
	t.Helper()
	nativetest.Require(t)
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/application")))
	const example = "../../../../examples/library"
	main, err := os.ReadFile(filepath.Join(example, "main.go"))
	require.NoError(t, err)
	main = bytes.Replace(main, []byte("raft.DefaultConfig()"), []byte("testConfig()"), 1)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), main, 0o600))
	nativetest.BuildVariant(t, filepath.Join(dir, "settings"), example, dir)
	return filepath.Join(dir, "server.yaml")
}

func TestBugsOfAStateMachine(t *testing.T) {
	file := buildApplication(t)
	const replicas, snapshots = "rules/identical-replicas", "rules/snapshot-recovery"
	for _, test := range []struct{ bug, path, code, detail string }{
		{"none", replicas, "", ""},
		{"none", snapshots, "", ""},
		{"clock-in-apply", replicas, "different-value", `^k\d+ is "c.*" with field revision \d+ at n\d, which has only`},
		{"restore-merges", snapshots, "different-value-after-recovery", `which installed n\d's snapshot .* but absent at`},
		{"snapshot-shares-map", snapshots, "different-value-after-recovery", `which installed n\d's snapshot`},
		{"restart-ignores-snapshot", snapshots, "different-value-after-recovery", `absent .* restarted from its snapshot`},
	} {
		t.Run(test.bug+"/"+filepath.Base(test.path), func(t *testing.T) {
			if test.path == snapshots { // a run of snapshots needs a survey of the snapshot load
				tier.Require(t, tier.CI)
			}
			t.Parallel()
			under, err := server.Open(file, "-bug="+test.bug)
			require.NoError(t, err)
			f, err := scenarios.LoadFor(under, test.path)
			require.NoError(t, err)
			for seed := range nativetest.Seeds(t) {
				r := f.Run(seed, scenarios.Options{Subject: under})
				require.Equal(t, test.code, r.Code, r.Line())
				require.Regexp(t, test.detail, r.Detail)
				if test.code == "" {
					require.Equal(t, rule.Held, r.Rules[0].Outcome(), r.Rules[0].String())
				}
			}
		})
	}
}

func TestAdviceForNodesThatStartDifferently(t *testing.T) {
	tier.Require(t, tier.CI)
	file := buildApplication(t)
	describe := func(peers string) {
		const head = "name: settings\npeer: \"{ip}\"\ncommand: [./settings, \"-ip={ip}\", \"-dir={dir}\", -peers]\n"
		args := `{args: ["` + peers + `"]}`
		text := head + "nodes: {n1: " + args + ", n2: " + args + ", n3: " + args + "}\n"
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	}
	describe("{ip}")
	_, err := server.Open(file)
	require.ErrorContains(t, err, "n1 leads only itself; n2 leads only itself; n3 leads only itself")

	describe("{peers}")
	under, err := server.Open(file)
	require.NoError(t, err)
	r := scenariotest.Play(t, "duration: 1s\ncluster: {nodes: 4}", scenarios.Options{Subject: under})
	require.Contains(t, r.Detail, "no entry for n4 under nodes: add one, or set size: 3")
}
