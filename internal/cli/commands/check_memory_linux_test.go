//go:build !race

package commands

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

func TestHistoryBeyondMemoryGetsOneLine(t *testing.T) {
	check := func(history io.Reader) (int, string) {
		cmd := process(t, "check", "-")
		cmd.Path, cmd.Args = "/bin/sh", append([]string{"sh", "-c", `ulimit -d 250000; exec "$@"`, "sh"}, cmd.Args...)
		cmd.Stdin, cmd.Env = history, append(cmd.Env, "GOGC=100", "GOMAXPROCS=1")
		out, err := cmd.CombinedOutput()
		require.Error(t, err)
		return cmd.ProcessState.ExitCode(), string(out)
	}
	code, out := check(strings.NewReader(contentOf(t, "testdata/stale-read.jsonl")))
	require.Equal(t, console.ExitViolation, code, out)

	// The memory runs out within one event, where the reader does not poll.
	code, out = check(strings.NewReader("{:process 0 :value [" + strings.Repeat("1 ", 15_000_000) + "]}"))
	require.Equal(t, console.ExitUsage, code)
	require.Regexp(t, `^.*the history does not fit in memory; .*\n$`, out)
}

func TestSmallHistoryNeedsNoChildProcess(t *testing.T) {
	small := []foundHistory{{name: "testdata/stale-read.jsonl"}}
	require.False(t, mayExhaustMemory(small, 2<<30))
	require.True(t, mayExhaustMemory(small, 1<<30))
	require.True(t, mayExhaustMemory([]foundHistory{{name: os.DevNull}}, 2<<30))
}
