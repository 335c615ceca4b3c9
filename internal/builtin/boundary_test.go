package builtin

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/testcache"
	"raftsim/internal/util/tier"
)

// builds compiles the packages that go test ./scenarios imports, and returns the build ID and the files of each.
func builds(t *testing.T, flags ...string) []string {
	const format = `{{if .Module}}{{.ImportPath}}|{{.BuildID}}{{range .GoFiles}}|{{$.Dir}}/{{.}}{{end}}{{end}}`
	args := append([]string{"list", "-export", "-deps", "-test", "-f", format}, flags...)
	out, err := exec.CommandContext(t.Context(), "go", append(args, "raftsim/scenarios")...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return strings.Split(string(out), "\n")
}

func TestEditOfTheRaftRecompilesLittleOfTheTestbed(t *testing.T) {
	tier.Require(t, tier.CI)
	require.NoError(t, testcache.DependOnModule())
	dir, added := t.TempDir(), map[string]string{}
	for _, pkg := range []string{"raft", "raft/replica"} {
		path, err := filepath.Abs("../../" + pkg + "/edit.go")
		require.NoError(t, err)
		name := filepath.Base(pkg)
		added[path] = filepath.Join(dir, name+".go")
		require.NoError(t, os.WriteFile(added[path], []byte("package "+name+"\nfunc Edited() {}\n"), 0o600))
	}
	overlay, err := json.Marshal(map[string]any{"Replace": added})
	require.NoError(t, err)
	path := filepath.Join(dir, "overlay.json")
	require.NoError(t, os.WriteFile(path, overlay, 0o600))

	before, lines := builds(t), 0
	var recompiled []string
	for _, build := range builds(t, "-overlay", path) {
		fields := strings.Split(build, "|")
		// The generated main package of a test is linked, and has no source in the tree.
		exempt := strings.HasPrefix(fields[0], "raftsim/raft") || strings.HasSuffix(fields[0], ".test")
		if exempt || slices.Contains(before, build) {
			continue
		}
		recompiled = append(recompiled, fields[0])
		for _, file := range fields[2:] {
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			lines += bytes.Count(text, []byte("\n"))
		}
	}
	t.Logf("%d lines in %v", lines, recompiled)
	require.Contains(t, recompiled, "raftsim/internal/builtin/node")
	require.Less(t, lines, 1000)
}
