package nativetest

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// built holds the programs in memory, because a test binary has no hook that could remove a shared directory.
var built = struct {
	sync.Mutex
	programs map[string][]byte
}{programs: map[string][]byte{}}

// Build writes the program of a Go package to a file. It links each package once per test binary and environment, so
// the package's source must not change during the tests.
func Build(tb testing.TB, file, pkg string) {
	tb.Helper()
	program := link(tb, pkg)
	// A process that is forked while the file is open for writing would make its execution fail with ETXTBSY.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	require.NoError(tb, os.WriteFile(file, program, 0o755))
}

func link(tb testing.TB, pkg string) []byte {
	tb.Helper()
	dir, err := os.Getwd()
	require.NoError(tb, err)
	key := strings.Join([]string{dir, pkg, os.Getenv("CGO_ENABLED"), os.Getenv("GOFLAGS")}, "\x00")
	built.Lock()
	defer built.Unlock()
	if built.programs[key] == nil {
		file := filepath.Join(tb.TempDir(), "program")
		linkCached(tb, ".", file, pkg)
		built.programs[key], err = os.ReadFile(file)
		require.NoError(tb, err)
	}
	return built.programs[key]
}

// BuildVariant writes the program in the directory base to a file, with the Go files in the directory changes added or
// substituted. The program does not depend on the path of changes. A copy would need -trimpath for that, which compiles
// the standard library again.
func BuildVariant(tb testing.TB, file, base, changes string) {
	tb.Helper()
	names, err := fs.Glob(os.DirFS(changes), "*.go")
	require.NoError(tb, err)
	replace := map[string]string{}
	for _, name := range names {
		replace[name], err = filepath.Abs(filepath.Join(changes, name))
		require.NoError(tb, err)
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	require.NoError(tb, err)
	overlay := filepath.Join(tb.TempDir(), "overlay.json")
	require.NoError(tb, os.WriteFile(overlay, text, 0o600))
	linkCached(tb, base, file, "-overlay", overlay, ".")
}

// linkCached builds a program in a directory, and copies it to a file with an absolute path. Unlike go build, go run
// keeps executables in the build cache, so all test binaries share one link. The program keeps its symbols, but has no
// DWARF, which raftsim does not read from Go programs.
func linkCached(tb testing.TB, dir, file string, args ...string) {
	tb.Helper()
	Go(tb, slices.Concat([]string{"-C", dir, "run", "-exec=cp", "-ldflags=-s=false -w"}, args, []string{file})...)
}
