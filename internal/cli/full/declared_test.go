package full

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/util/tier"
)

// besideTestRaft enters a directory with the test Raft, and returns the text of its server file.
func besideTestRaft(t *testing.T) string {
	nativetest.Require(t)
	const source = "../../selftest/testraft"
	text, err := os.ReadFile(filepath.Join(source, "server.yaml"))
	require.NoError(t, err)
	dir := t.TempDir()
	nativetest.Build(t, filepath.Join(dir, "testraft"), source)
	t.Chdir(dir)
	return string(text)
}

func TestGapThatAServerFileDeclaresIsAPass(t *testing.T) {
	tier.Require(t, tier.CI)
	file := besideTestRaft(t)
	for _, line := range []string{
		"skip_faults: [crash]", "unsynced: kept", "waive: [durable-promises]", "  reads: stale",
	} {
		require.NoError(t, os.WriteFile("server.yaml", []byte(file+line), 0o600))
		got := raftsim(t, "run", "--server", "server.yaml", "--effort", "quick")
		require.Equal(t, console.ExitPass, got.code, "%s\n%s%s", line, got.out, got.err)
		require.Regexp(t, `(?s)\nnot tested: .*\nPASS `, got.out, line)
	}
}

func TestGuessedStaleReadsAreInconclusiveUntilDeclared(t *testing.T) {
	tier.Require(t, tier.CI)
	file, _, _ := strings.Cut(besideTestRaft(t), "client:")
	const scenario = "duration: 12s\nseeds: 1..3\nclients: {count: 3, rate: 5/s, keys: 2}\n" +
		"timeline: [{during: 5s..10s, partition: [[leader, c1], rest]}]"
	require.NoError(t, os.WriteFile("cut.yaml", []byte(scenario), 0o600))
	run := func(client, command string, code int) string {
		require.NoError(t, os.WriteFile("server.yaml", []byte(file+client), 0o600))
		got := raftsim(t, append(strings.Fields(command), "--server", "server.yaml -option=any-node-reads")...)
		require.Equal(t, code, got.code, "%s\n%s%s", client, got.out, got.err)
		return got.out
	}
	for _, command := range []string{"run cut.yaml", "replay cut.yaml --seed 1", "fuzz --count 2"} {
		require.Contains(t, run("", command, console.ExitInconclusive), "client: {reads: leader}")
	}
	run("client: {reads: stale}", "run cut.yaml", console.ExitPass)
	require.Contains(t, run("client: {reads: leader}", "run cut.yaml", console.ExitViolation), "linearizability/")
}

func TestStoreWithoutReadsPassesOnceDeclared(t *testing.T) {
	tier.Require(t, tier.CI)
	file, _, _ := strings.Cut(besideTestRaft(t), "    read:")
	file += "  definite: [503]\n  guess: false\n"
	run := func(line string, code int) string {
		require.NoError(t, os.WriteFile("server.yaml", []byte(file+line), 0o600))
		got := raftsim(t, "run", "--server", "server.yaml", "--effort", "quick")
		require.Equal(t, code, got.code, "%s\n%s%s", line, got.out, got.err)
		return got.out
	}
	require.Contains(t, run("", console.ExitInconclusive), "state client: {reads: stale}")
	declared := run("  reads: stale", console.ExitPass)
	require.Regexp(t, `(?s)\nnot tested: .*\nPASS `, declared)
	require.NotContains(t, declared, "{reads: stale}")
}

func TestRunThatCannotFindLocksIsIncomplete(t *testing.T) {
	tier.Require(t, tier.CI)
	if runtime.GOARCH != "amd64" {
		t.Skip("locks are trapped only on amd64")
	}
	file := besideTestRaft(t)
	program, err := os.ReadFile("testraft")
	require.NoError(t, err)
	replay := func(code int, flags ...string) string {
		got := raftsim(t, append(strings.Fields("replay interrupt/write --seed 1 --server server.yaml"), flags...)...)
		require.Equal(t, code, got.code, got.out+got.err)
		return strings.Join(strings.Fields(got.out), " ")
	}
	// Each is a harmless change, as a later Go might make it. The first is in runtime.cputicks.
	for old, changed := range map[string]string{
		"\x0f\x01\xf9\x48\xc1\xe2\x20\x48\x01\xd0": "\x0f\x01\xf9\x48\xc1\xe2\x20\x48\x09\xd0",
		"sync.(*Mutex).lockSlow":                   "sync.(*Mutex).lockWait",
	} {
		require.NoError(t, os.Remove("testraft"))
		require.NoError(t, os.WriteFile("testraft", bytes.ReplaceAll(program, []byte(old), []byte(changed)), 0o700))
		require.NoError(t, os.WriteFile("server.yaml", []byte(file), 0o600))
		require.Regexp(t, "cannot find the locks of testraft: .*upgrade raftsim", replay(console.ExitInconclusive))
		replay(console.ExitPass, "--strict=false")
		require.NoError(t, os.WriteFile("server.yaml", []byte(file+"skip_faults: [pause]"), 0o600))
		replay(console.ExitPass)
	}
}
