package auto_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/mutation/auto"
)

func compiler(t *testing.T) (*mutation.Checkout, *mutation.Compiler) {
	t.Helper()
	c, err := mutation.Open(".")
	require.NoError(t, err)
	k, err := c.Compiler(t.Context())
	require.NoError(t, err)
	return c, k
}

func TestSourcesWithAllChangesCompile(t *testing.T) {
	_, k := compiler(t)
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
	for name := range auto.Equivalents() {
		require.True(t, names[name], "equivalent.txt has a change that there is not any more: %s", name)
	}
}

func TestEveryKindOfChangeIsFound(t *testing.T) {
	c, k := compiler(t)
	w, err := auto.Find(k, []string{"raft/quorum", "raft/tracker", "raft/snapshot"})
	require.NoError(t, err)
	for _, want := range []string{
		"raft/quorum/majority.go Majority: n/2 + 1 → n/2",
		"raft/snapshot/store.go Store.Synced: s.removeOlder() → nothing",
		"raft/snapshot/file.go isName: ok && len(digits) == 20 → ok",
		"raft/snapshot/store.go Read: isName(name) → !(isName(name))",
	} {
		require.True(t, slices.ContainsFunc(w.Changes, func(c auto.Change) bool { return c.Name() == want }), want)
	}
	require.True(t, slices.ContainsFunc(w.Changes, func(c auto.Change) bool { return len(c.Is) == len(c.Was) && len(c.Is) > 40 }), "none swaps statements")
	// Each is also a mutant by itself.
	for i := 0; i < len(w.Changes); i += 9 {
		name, text, err := w.Changes[i].Mutant(c.Root)
		require.NoError(t, err)
		m, err := mutation.Parse(name, text)
		require.NoError(t, err, "%s", text)
		require.NoError(t, k.Check(m), "%s", text)
	}
}
