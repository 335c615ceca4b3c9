package full

import (
	"bytes"
	"context"
	"io"
	"path/filepath"
	"regexp"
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
