// These are the tests of package scenarios itself. The tests in the parent directory test the built-in Raft.
package integration_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/recall"
	"raftsim/internal/util/collector"
	"raftsim/internal/util/testcache"
)

// buildDir holds the program of raftTests.
var buildDir string

func TestMain(m *testing.M) {
	collector.Seldom()
	err := os.Setenv(recall.Variable, "off") // for the commands that the tests start
	if err == nil {
		buildDir, err = os.MkdirTemp("", "raftsim-scenarios-")
	}
	if err == nil {
		m.Run()
		err = os.RemoveAll(buildDir)
	}
	if err != nil {
		panic(err)
	}
}

var buildRaftTests = sync.OnceValues(func() (string, error) {
	program := filepath.Join(buildDir, "scenarios.test.exe")
	// Without -c, go test omits the debug information too, which saves a third of the build.
	build := exec.Command("go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-o", program, "raftsim/scenarios")
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	return program, nil
})

// raftTests returns the program that go test ./scenarios runs.
func raftTests(t *testing.T) string {
	t.Helper()
	require.NoError(t, testcache.DependOnModule())
	program, err := buildRaftTests()
	require.NoError(t, err)
	return program
}
