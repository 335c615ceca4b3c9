package full

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/commands"
	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/wasi/guest"
	"raftsim/internal/util/tier"
)

// cancelOnRead interrupts a command when its program first reads stdin.
type cancelOnRead context.CancelFunc

func (cancel cancelOnRead) Read([]byte) (int, error) {
	cancel()
	return 0, io.EOF
}

func TestExecBehavesLikeGoTest(t *testing.T) {
	tier.Require(t, tier.CI)
	program := guest.BuildTest(t, "testdata/exec")
	dir := t.TempDir()
	var out bytes.Buffer
	s := console.Streams{In: &bytes.Buffer{}, Out: &out, Err: &out, Still: true, Extension: extension()}
	args := []string{"exec", "--seeds=1..2", program, "-test.v", "-test.artifacts", "-test.outputdir=" + dir}
	require.Equal(t, console.ExitPass, commands.Execute(t.Context(), args, s), &out)
	require.Regexp(t, `RUN   TestLog\n.*to stderr\n--- PASS: TestLog`, out.String())
	artifacts := regexp.MustCompile(`=== ARTIFACTS TestArtifact (.*)`).FindStringSubmatch(out.String())
	require.NotNil(t, artifacts, &out)
	require.FileExists(t, filepath.Join(artifacts[1], "empty"))

	out.Reset()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s.In = cancelOnRead(cancel)
	code := commands.Execute(ctx, []string{"exec", "--seeds=1..100000", program}, s)
	require.Equal(t, console.ExitInconclusive, code)
	require.Contains(t, out.String(), "interrupted after")
	require.NotContains(t, out.String(), "PASS")
}

// quitOnRead sends this process SIGQUIT, as go test does, when a program first reads stdin.
type quitOnRead struct{}

func (quitOnRead) Read([]byte) (int, error) {
	self, err := os.FindProcess(os.Getpid())
	if err == nil {
		err = self.Signal(syscall.SIGQUIT)
	}
	return 0, cmp.Or(err, io.EOF)
}

func TestExecReportsItsResultsAtTheTimeoutOfGoTest(t *testing.T) {
	tier.Require(t, tier.CI)
	var out bytes.Buffer
	s := console.Streams{In: quitOnRead{}, Out: &out, Err: &out, Still: true, Extension: extension()}
	args := []string{"exec", "--seeds=1..100000", guest.BuildTest(t, "testdata/exec"), "-test.paniconexit0"}
	require.Equal(t, console.ExitInconclusive, commands.Execute(t.Context(), args, s), &out)
	require.Regexp(t, `-timeout 0\nraftsim: interrupted after \d+ of 100000 seeds\n$`, out.String())
}

func TestOverlapTests(t *testing.T) {
	self, err := os.Executable()
	require.NoError(t, err)
	for line, want := range map[string]string{
		"a.test -test.paniconexit0 -test.parallel=1": "a.test -test.parallel=16 -test.paniconexit0 -test.parallel=1",
		"env -i a.test -test.paniconexit0":           "env -i a.test -test.parallel=16 -test.paniconexit0",
		"SELF":                                       "SELF -test.parallel=16",
		"SELF -n=1":                                  "SELF -test.parallel=16 -n=1",
		"SELF serve":                                 "SELF serve",
		"other -v":                                   "other -v",
	} {
		args := strings.Fields(line)
		args[0] = strings.Replace(args[0], "SELF", self, 1)
		require.Equal(t, strings.Replace(want, "SELF", self, 1), strings.Join(overlapTests(args), " "))
	}
}
