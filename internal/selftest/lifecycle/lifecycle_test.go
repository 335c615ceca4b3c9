package lifecycle

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/util/tier"
)

// editing returns a [Bug].Install that copies a file, with pairs of old and new text replaced in each version.
func editing(t *testing.T, from, to string, edits map[Version][]string) func(Version) []string {
	text, err := os.ReadFile(from)
	require.NoError(t, err)
	return func(v Version) []string {
		for edit := range slices.Chunk(edits[v], 2) {
			require.Contains(t, string(text), edit[0])
		}
		require.NoError(t, os.WriteFile(to, []byte(strings.NewReplacer(edits[v]...).Replace(string(text))), 0o600))
		return nil
	}
}

func TestPrograms(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	program := filepath.Join(t.TempDir(), "raftsim")
	nativetest.Build(t, program, "raftsim/cmd/raftsim")
	// A rule reveals these bugs with every seed, which a brief shrinking does not record.
	everySeed := []string{"--failed", "5/5"}

	t.Run("lab", func(t *testing.T) {
		const example, source = "../../../examples/lab", "/raft/raft.go"
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, os.DirFS(example)))
		edit := []string{"minTimeout + rand.N(minTimeout)", "2*minTimeout - rand.N(minTimeout)"}
		fix := []string{"reply.VoteGranted = true", "reply.VoteGranted = true; rf.persist()"}
		versions := map[Version][]string{Edited: edit, Fixed: slices.Concat(edit, fix)}
		Follow(t, Bug{
			Program: program, Flags: []string{"--lab", dir}, Install: editing(t, example+source, dir+source, versions),
			Find: []string{"rules/durable-votes"}, ShrinkRuns: 8, MinimalFlags: everySeed,
		})
	})

	t.Run("server", func(t *testing.T) {
		dir := t.TempDir()
		nativetest.Build(t, filepath.Join(dir, "testraft"), "../testraft")
		const command, bug, edit = "[./testraft,", " -bug=vote-cleared,", " -heartbeat=140ms,"
		file := filepath.Join(dir, "server.yaml")
		versions := map[Version][]string{
			Buggy: {command, command + bug}, Edited: {command, command + bug + edit}, Fixed: {command, command + edit},
		}
		Follow(t, Bug{
			Program: program, Flags: []string{"--server", file}, Install: editing(t, "../testraft/server.yaml", file, versions),
			Find: []string{"rules/one-vote-per-term"}, ShrinkRuns: 8, MinimalFlags: everySeed,
		})
	})
}
