package testcache

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestChangedFileExpiresTheResult(t *testing.T) {
	if testing.Short() {
		t.Skip("runs go test three times")
	}
	source, err := os.ReadFile("testcache.go")
	require.NoError(t, err)
	dir := t.TempDir()
	write := func(name, text string) {
		path := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o777))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		old := time.Now().Add(-time.Hour)
		require.NoError(t, os.Chtimes(path, old, old))
	}
	write("go.mod", "module m\ngo 1.26\n")
	write("a/testcache.go", string(source))
	write("a/a_test.go", "package testcache\nimport \"testing\"\nfunc Test(t *testing.T) { DependOnModule() }\n")
	write("b/b.go", "package b\n")
	run := func() string {
		cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "./a")
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return string(out)
	}
	run()
	require.Contains(t, run(), "(cached)")
	write("b/b.go", "package b // changed\n")
	require.NotContains(t, run(), "(cached)")
}
