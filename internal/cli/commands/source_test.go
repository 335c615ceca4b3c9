package commands

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

// A test is built without a revision, like what is built in a worktree: two such programs have two names, one has one.
func TestResumeNoticesAnotherBuild(t *testing.T) {
	_, sum, ok := strings.Cut(console.Source(), " ")
	require.True(t, ok, console.Source())
	require.Len(t, sum, 12)

	inFolder(t, nil)
	require.Zero(t, raftsim(t, "fuzz", "--count", "1", "--out", "r.jsonl").code)
	require.Zero(t, raftsim(t, "fuzz", "--count", "2", "--resume", "r.jsonl").code)
	text, err := os.ReadFile("r.jsonl")
	require.NoError(t, err)
	require.Contains(t, string(text), sum)
	other := strings.Replace(string(text), sum, "0123456789ab", 1)
	require.NoError(t, os.WriteFile("r.jsonl", []byte(other), 0o666))
	got := raftsim(t, "fuzz", "--count", "3", "--resume", "r.jsonl")
	require.Equal(t, console.ExitPass, got.code)
	require.Contains(t, got.err, "was started by another build")
}
