package full

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/native/nativetest"
)

func TestNativeExec(t *testing.T) {
	nativetest.Require(t)
	dir := t.TempDir()
	binary := filepath.Join(dir, "native.test")
	nativetest.Go(t, "test", "-c", "-cover", "-o", binary, "./testdata/nativetests")

	got := raftsim(t, "exec", binary, "-test.v", "-test.run=Kernel", "-test.outputdir="+dir, "-test.coverprofile=c.out")
	require.Zero(t, got.code, got.out+got.err)
	for _, want := range []string{"tcp says hello", "unix says hello", "slept 2m0s"} {
		require.Contains(t, got.out, want)
	}
	require.FileExists(t, filepath.Join(dir, "c.out"))

	got = raftsim(t, "exec", "--seeds", "1..20", binary, "-test.run=Flaky")
	require.Equal(t, 1, got.code, got.err)
	require.NotContains(t, got.err, "20 of 20")
	require.NotContains(t, got.err, "does not repeat")
	seed := regexp.MustCompile(`exec --seed (\d+)`).FindStringSubmatch(got.err)[1]
	require.Equal(t, got.out, raftsim(t, "exec", "--seed", seed, binary, "-test.run=Flaky").out)
}

func TestExecTracesCallsAndCanStopAtEach(t *testing.T) {
	nativetest.Require(t)
	args := []string{"exec", "--strace", "/bin/dd", "if=/bin/sh", "of=/dev/null", "bs=1", "count=50"}
	got := raftsim(t, args...)
	require.Zero(t, got.code, got.err)
	require.Contains(t, got.err, ` openat(-100, "/dev/null", `)
	require.Contains(t, got.err, " answered ")
	t.Setenv("RAFTSIM_STOP_EVERY_CALL", "1")
	require.NotContains(t, raftsim(t, args...).err, " answered ")
	require.Contains(t, raftsim(t, "exec", "--strace", "--seeds=1..2", "/bin/true").err, "one seed")
}

func TestNativeExecIgnoresLocationAndUser(t *testing.T) {
	nativetest.Require(t)
	run := func(user string) string {
		home := filepath.Join(t.TempDir(), user)
		require.NoError(t, os.MkdirAll(filepath.Join(home, "project", "pkg"), 0o700))
		t.Chdir(filepath.Join(home, "project", "pkg"))
		t.Setenv("HOME", home)
		t.Setenv("USER", user)
		for name, text := range map[string]string{
			"../go.mod": "inside\n", "../../file": "outside\n",
			"show": "#!/bin/sh\necho $0 $HOME $USER $SETTING $NOISE; pwd -P; cat ../go.mod ../../file; date +%N\n",
		} {
			require.NoError(t, os.WriteFile(name, []byte(text), 0o700))
		}
		got := raftsim(t, "exec", "./show")
		require.Zero(t, got.code, got.err)
		require.Contains(t, got.out, "inside\noutside\n")
		require.Contains(t, got.out, "inherited")
		return got.out
	}
	t.Setenv("SETTING", "inherited")
	require.Equal(t, run("first"), run("second"))

	t.Setenv("RAFTSIM_ENV", "SETTING")
	quiet := run("first")
	t.Setenv("NOISE", "noise")
	require.Equal(t, quiet, run("second"))
	require.Contains(t, raftsim(t, "exec", "/bin/false").err, "replay: RAFTSIM_ENV=SETTING raftsim exec")
}

func TestNativeNode(t *testing.T) {
	nativetest.Require(t)
	binary := filepath.Join(t.TempDir(), "node")
	nativetest.Go(t, "build", "-o", binary, "../../hosts/wasi/wasinode/testdata/node")
	inFolder(t, map[string]string{"crashing.yaml": crashing})

	args := []string{"replay", "--details", "crashing.yaml", "--node", binary, "--seed", "1", "--save-data", "data"}
	args = append(args, "--strace", "calls")
	got := raftsim(t, args...)
	require.Equal(t, console.ExitViolation, got.code, got.err)
	require.Contains(t, got.out, "lineariz")
	require.NotContains(t, got.out, "0 commits", "the node does not report commits")
	require.FileExists(t, "data/n1/log")
	calls, err := os.ReadFile("calls")
	require.NoError(t, err)
	require.Regexp(t, `n3 thread \d+ openat\(-100, "log", .* = \d+\n`, string(calls))
	require.Contains(t, raftsim(t, "replay", "crashing.yaml", "--node", binary, "--seed", "1", "--json").out,
		`"arch":"`+runtime.GOARCH+`"`)
	require.Contains(t, raftsim(t, args...).err, "not an empty directory")

	require.NoError(t, os.WriteFile("broken", []byte("#!/usr/bin/env sh\necho no such library >&2; exit 3\n"), 0o700))
	got = raftsim(t, "run", "crashing.yaml", "--node", "broken", "--seed", "1")
	require.Equal(t, console.ExitUsage, got.code)
	require.Contains(t, got.out+got.err, "exited with code 3: no such library")
}

func TestServerFlagAndCommand(t *testing.T) {
	require.Contains(t, raftsim(t, "server", "etcd").out, "name: etcd")
	require.Contains(t, raftsim(t, "server", "schema").out, `"join_args"`)
	require.Contains(t, raftsim(t, "server", "ectd").err, "one of etcd, nats, raftd, schema")
	require.Contains(t, raftsim(t, "run", "--server", "etcd", "--node", "x").err, "cannot be combined")
	require.Contains(t, raftsim(t, "run", "--server=").err, "needs a name or a file")
}
