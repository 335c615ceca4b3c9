package commands

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

func TestLibraryBugsComeLastAndCanBeAccepted(t *testing.T) {
	inFolder(t, nil)
	first := mysim(t, twoBugs(), "fuzz", "--details", "--count", "30", "--out", "r.jsonl")
	require.Equal(t, console.ExitViolation, first.code, first.err)
	sites := regexp.MustCompile(`(?m)^no-panic \(panic\) at (.*): \d+ runs$`).FindAllStringSubmatch(first.out, -1)
	require.Len(t, sites, 2)
	rare, common := sites[0][1], sites[1][1]

	// attribute marks the failures at a site as a bug of the library.
	attribute := func(site string) {
		text, err := os.ReadFile("r.jsonl")
		require.NoError(t, err)
		lines := strings.Split(string(text), "\n")
		for i, line := range lines {
			if strings.Contains(line, site) {
				lines[i] = strings.Replace(line, `"fields":{`, `"fields":{"library_bug":"hashicorp/older-snapshot",`, 1)
			}
		}
		require.NoError(t, os.WriteFile("r.jsonl", []byte(strings.Join(lines, "\n")), 0o666))
	}
	attribute(rare)
	got := mysim(t, twoBugs(), "merge", "r.jsonl", "--details")
	require.Equal(t, console.ExitViolation, got.code, got.err)
	own, inLibrary, found := strings.Cut(got.out, "In the Raft library")
	require.True(t, found, got.out)
	require.Contains(t, own, common)
	require.NotContains(t, own, rare)
	require.Contains(t, inLibrary, "docs/bugs/hashicorp-raft.md#a-follower-goes-back-to-an-older-snapshot")
	require.Equal(t, console.ExitViolation, mysim(t, twoBugs(), "merge", "r.jsonl", "--known", "library").code)

	require.Contains(t, mysim(t, twoBugs(), "merge", "r.jsonl").out, "This bug is in the Raft library")

	attribute(common)
	require.Equal(t, console.ExitViolation, mysim(t, twoBugs(), "merge", "r.jsonl").code)
	got = mysim(t, twoBugs(), "merge", "r.jsonl", "--known", "library")
	require.Zero(t, got.code, got.out+got.err)
	require.Contains(t, got.out, "known bug of hashicorp/raft v1.7.3")
}
