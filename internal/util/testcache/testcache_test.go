package testcache

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// module is a Go module whose package a has this package's code, and a test with one statement.
type module struct {
	t   *testing.T
	dir string
}

func newModule(t *testing.T, statement string) module {
	if testing.Short() {
		t.Skip("runs go test several times")
	}
	source, err := os.ReadFile("testcache.go")
	require.NoError(t, err)
	m := module{t, t.TempDir()}
	m.write("go.mod", "module m\ngo 1.26\n")
	m.write("a/testcache.go", string(source))
	m.write("a/a_test.go", "package testcache\nimport \"testing\"\nfunc Test(t *testing.T) { "+statement+" }\n")
	return m
}

// write backdates the file, because go test stores no result that depends on a recent one.
func (m module) write(name, text string) {
	path := filepath.Join(m.dir, name)
	require.NoError(m.t, os.MkdirAll(filepath.Dir(path), 0o777))
	require.NoError(m.t, os.WriteFile(path, []byte(text), 0o666))
	old := time.Now().Add(-time.Hour)
	require.NoError(m.t, os.Chtimes(path, old, old))
}

func (m module) runTest() string {
	cmd := exec.CommandContext(m.t.Context(), "go", "test", "-vet=off", "./a")
	cmd.Dir = m.dir
	out, err := cmd.CombinedOutput()
	require.NoError(m.t, err, "%s", out)
	return string(out)
}

func TestChangedFileExpiresTheResult(t *testing.T) {
	m := newModule(t, "DependOnModule()")
	m.write("b/b.go", "package b\n")
	m.runTest()
	require.Contains(t, m.runTest(), "(cached)")
	m.write("b/b.go", "package b // changed\n")
	require.NotContains(t, m.runTest(), "(cached)")
}

// Disable relies on how the go command stores results.
func TestDisabledResultIsNotReused(t *testing.T) {
	for statement, cached := range map[string]bool{"": true, "Disable(); Disable()": false} {
		m := newModule(t, statement)
		m.runTest()
		require.Equal(t, cached, strings.Contains(m.runTest(), "(cached)"), statement)
	}
}
