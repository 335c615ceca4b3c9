// Package guest builds programs for WASI in tests.
package guest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/wasi"
	"raftsim/internal/util/testcache"
)

// Build builds the main package in a directory and returns the binary's path.
func Build(t testing.TB, dir string, flags ...string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "program.wasm")
	return run(t, dir, file, append([]string{"build", "-o", file}, flags...)...)
}

// BuildTest builds the test binary of the package in a directory and returns its path.
func BuildTest(t testing.TB, dir string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "package.test")
	return run(t, dir, file, "test", "-c", "-o", file)
}

func run(t testing.TB, dir, file string, args ...string) string {
	t.Helper()
	require.NoError(t, testcache.DependOnModule())
	cmd := exec.Command("go", append(args, ".")...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0", "GOFLAGS=-trimpath")
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return file
}

// Open builds and compiles the main package in a directory.
func Open(t testing.TB, dir string, memory uint64) *wasi.Program {
	t.Helper()
	p, err := wasi.Open(Build(t, dir), memory)
	require.NoError(t, err)
	t.Cleanup(func() { _ = p.Close() })
	return p
}
