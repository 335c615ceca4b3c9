package full

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/util/testcache"
	"raftsim/internal/util/tier"
)

func TestGoRejectsBadFlags(t *testing.T) {
	for line, want := range map[string]string{
		"go test -race":                "-race cannot be combined",
		"go build -toolexec=x":         "-toolexec cannot be combined",
		"go test . --seeds":            "--seeds requires a value",
		"go test --seeds 9..3":         "ends before it starts",
		"go test --seed=1 --seeds 2,3": "--seed cannot be combined",
		"go build --max-stall -1s":     "must not be negative",
		"go tset":                      "did you mean raftsim go test?",
	} {
		got := raftsim(t, strings.Fields(line)...)
		require.Equal(t, 2, got.code, line)
		require.Contains(t, got.err, want)
	}
}

func TestGoReplayKeepsFlags(t *testing.T) {
	t.Setenv("GOOS", "wasip1")
	var line goLine
	cmd := &cobra.Command{Use: "test"}
	line.declare(cmd)
	args := strings.Fields("--seeds 1..9 -C sub -tags x ./... --max-stall=1s -seed 4 -args --seeds 2")
	require.NoError(t, line.parse(cmd.Flags(), args))
	got := line.replay().command(7)
	require.Contains(t, got, "GOOS=wasip1 ")
	require.Contains(t, got, "go test -C sub -tags x ./... -seed 4 --max-stall 1s --seed 7 -args --seeds 2")
}

func TestPreemption(t *testing.T) {
	tier.Require(t, tier.CI)
	require.NoError(t, testcache.DependOnModule())
	t.Setenv(asCommand, "1") // the go command calls this test binary as raftsim
	t.Chdir("testdata/preempt")
	for _, target := range []struct{ os, arch string }{{"wasip1", "wasm"}, {"linux", runtime.GOARCH}} {
		t.Run(target.os, func(t *testing.T) {
			if target.os == "linux" {
				nativetest.Require(t)
			}
			t.Setenv("GOOS", target.os)
			t.Setenv("GOARCH", target.arch)
			t.Run("races", testRacesAreFoundAndReplayed)
			t.Run("correct", testCorrectCodePasses)
			t.Run("node", testNodeRaceIsFound)
			if target.os == "linux" {
				t.Run("server", testServerRaceIsFound)
				t.Run("plain", testPlainBuildRepeats)
				t.Run("generic method", testGenericMethodCompiles)
			}
		})
	}
}

func testGenericMethodCompiles(t *testing.T) {
	inFolder(t, map[string]string{
		"go.mod": "module generic\ngo 1.27\n",
		"a.go":   "package a\ntype T struct{}\nfunc (T) First[E any](all ...E) E { return all[0] }\n",
	})
	got := raftsim(t, "go", "build")
	require.Zero(t, got.code, got)
}

func testPlainBuildRepeats(t *testing.T) {
	program := filepath.Join(t.TempDir(), "plain")
	out, err := exec.Command("go", "build", "-o", program, "./plain").CombinedOutput()
	require.NoError(t, err, "%s", out)
	first := raftsim(t, "exec", "--seed=1", program)
	require.Zero(t, first.code, first)
	require.NotContains(t, first.err, "not recognized")
	require.Equal(t, first.out, raftsim(t, "exec", "--seed=1", program).out)
	require.NotEqual(t, first.out, raftsim(t, "exec", "--seed=2", program).out)
}

func testRacesAreFoundAndReplayed(t *testing.T) {
	all := raftsim(t, "go", "test", "--seeds=1..20", "-skip=Atomic|Closed", "./races")
	require.Equal(t, 1, all.code, all)
	require.Equal(t, 4, strings.Count(all.out, "replay: "), all)

	// The final count identifies the schedule.
	failure := regexp.MustCompile(`(?s)(races_test.go:75: \d+\n).*above is from seed (\d+)`)
	lost := failure.FindStringSubmatch(raftsim(t, "go", "test", "--seeds=1..20", "-run=Lost", "./races").out)
	require.NotNil(t, lost)
	require.Contains(t, raftsim(t, "go", "test", "--seed", lost[2], "-run=Lost", "./races").out, lost[1])

	narrow := raftsim(t, "go", "test", "--seeds=1..250", "-json", "-run=Atomic|Closed", "./races")
	require.Contains(t, narrow.out, `"Action":"fail"`)
	for _, name := range []string{"TestAtomicFunctions", "TestAtomicMethods", "The program (exit code 2)"} {
		require.Contains(t, narrow.out, name+" failed with seed ")
	}
}

func testCorrectCodePasses(t *testing.T) {
	got := raftsim(t, "go", "test", "--seeds=1..20", "-v", "./correct")
	require.Zero(t, got.code, got)
	require.Contains(t, got.out, "--- PASS: Example")
	require.Equal(t, 1, strings.Count(got.out, "\nPASS\n"), got)
}

func testNodeRaceIsFound(t *testing.T) {
	for code, bug := range []string{"none", "unlock"} {
		node := filepath.Join(t.TempDir(), "node")
		got := raftsim(t, "go", "build", "-ldflags=-X main.bug="+bug, "-o", node, "./node")
		require.Zero(t, got.code, got)
		got = raftsim(t, "run", "node/busy.yaml", "--seeds=1..50", "--node", node, "--node-election=150ms..300ms")
		require.Equal(t, code, got.code, got)
		require.Equal(t, code != 0, strings.Contains(got.out, "linearizability/wrong-read"), got)
	}
}

const storeFile = `
name: store
command: [./store, "-name={name}"]
client:
  http:
    write: {url: "http://{ip}:7000/{key}?set={value}"}
    read: {url: "http://{ip}:7000/{key}", missing: 404}
`

func testServerRaceIsFound(t *testing.T) {
	const source = "../../../../hosts/server/testdata/store"
	dir := t.TempDir()
	file := filepath.Join(dir, "store.yaml")
	require.NoError(t, os.WriteFile(file, []byte(storeFile), 0o600))
	got := raftsim(t, "go", "build", "-o", filepath.Join(dir, "store"), source)
	require.Zero(t, got.code, got)
	for code, bug := range []string{"none", "unlock"} {
		got = raftsim(t, "run", "server.yaml", "--server", file+" -bug="+bug)
		require.Equal(t, code, got.code, got)
		require.Equal(t, code != 0, strings.Contains(got.out, "linearizability/wrong-read"), got)
	}
}
