package auto_test

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/mutation/auto"
	"raftsim/internal/util/tier"
)

func compiler(t *testing.T, dir string) (*mutation.Checkout, *mutation.Compiler) {
	t.Helper()
	c, err := mutation.Open(dir)
	require.NoError(t, err)
	k, err := c.Compiler(t.Context())
	require.NoError(t, err)
	return c, k
}

func TestSourcesWithAllChangesCompile(t *testing.T) {
	_, k := compiler(t, ".")
	w, err := auto.Find(k, auto.Packages())
	require.NoError(t, err)
	names := map[string]bool{}
	for i := range w.Changes {
		c := &w.Changes[i]
		require.Equal(t, i+1, c.Number)
		require.NotEqual(t, c.Was, c.Is)
		require.False(t, names[c.Name()], "two changes are called %s", c.Name())
		names[c.Name()] = true
	}
	for _, dir := range auto.Packages() {
		require.NoError(t, k.CheckFiles(dir, w.Files))
	}
	t.Run("equivalents", func(t *testing.T) {
		var stale []error
		for name := range auto.Equivalents() {
			if !names[name] {
				stale = append(stale, fmt.Errorf("equivalent.txt lists a change that no longer exists: %s", name))
			}
		}
		tier.FailFrom(t, tier.CI, errors.Join(stale...))
	})
}

const sample = `package sample

func Majority(n int) int { return n/2 + 1 }

func isName(ok bool, digits string) bool { return ok && len(digits) == 20 }

type Store struct{ files, newest int }

func (s *Store) removeOlder() { s.files = 1 }

func (s *Store) remember(name string) { s.newest = s.files + len(name) }

func (s *Store) Synced(name string) {
	if isName(true, name) {
		s.remember(name + ".snapshot")
		s.removeOlder()
	}
}
`

func TestEveryKindOfChangeIsFound(t *testing.T) {
	root := t.TempDir()
	require.NoError(t, os.CopyFS(root, fstest.MapFS{
		"go.mod":              {Data: []byte("module raftsim\ngo 1.24\n")},
		"cmd/raftsim/main.go": {Data: []byte(`package main; import (_ "os"; _ "raftsim/sample"); func main() {}`)},
		"sample/a.go":         {Data: []byte(sample)},
	}))
	_, k := compiler(t, root)
	w, err := auto.Find(k, []string{"sample"})
	require.NoError(t, err)
	for _, want := range []string{
		"sample/a.go Majority: n/2 + 1 → n/2",
		"sample/a.go Store.Synced: s.removeOlder() → nothing",
		"sample/a.go isName: ok && len(digits) == 20 → ok",
		"sample/a.go Store.Synced: isName(true, name) → !(isName(true, name))",
	} {
		require.True(t, slices.ContainsFunc(w.Changes, func(c auto.Change) bool { return c.Name() == want }), want)
	}
	require.True(t, slices.ContainsFunc(w.Changes, func(c auto.Change) bool { return len(c.Is) == len(c.Was) && len(c.Is) > 40 }), "none swaps statements")
}

func TestChangeIsAMutantByItself(t *testing.T) {
	c, k := compiler(t, ".")
	w, err := auto.Find(k, []string{"raft/quorum", "raft/tracker", "raft/snapshot"})
	require.NoError(t, err)
	require.NotEmpty(t, w.Changes)
	for i := 0; i < len(w.Changes); i += 9 {
		name, text, err := w.Changes[i].Mutant(c.Root)
		require.NoError(t, err)
		m, err := mutation.Parse(name, text)
		require.NoError(t, err, "%s", text)
		require.NoError(t, k.Check(m), "%s", text)
	}
}
