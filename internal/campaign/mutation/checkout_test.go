package mutation_test

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/util/tier"
)

// A mutant whose lines the core no longer has tells nobody anything.
func TestShippedMutantsApply(t *testing.T) {
	c := open(t)
	all, err := c.Shipped()
	require.NoError(t, err)
	for _, m := range all {
		require.Equal(t, m.Name, m.Argument)
	}
	for _, m := range slices.Concat(all, unmended(t, c)) {
		checkApplies(t, c, m)
	}
	require.True(t, slices.ContainsFunc(all, func(m *mutation.Mutant) bool { return m.Name == canary }))
}

// checkApplies runs a subtest that a stale mutant fails in CI, and skips elsewhere.
func checkApplies(t *testing.T, c *mutation.Checkout, m *mutation.Mutant) {
	t.Run(m.Name, func(t *testing.T) {
		_, err := m.Apply(c.Root)
		tier.FailFrom(t, tier.CI, err)
	})
}

// In the switched build, a mutant could rely on a declaration or an import of another one.
func TestShippedMutantsCompile(t *testing.T) {
	requireTier(t, tier.CI)
	c := open(t)
	all, err := c.Shipped()
	require.NoError(t, err)
	k, err := c.Compiler(t.Context())
	require.NoError(t, err)
	for _, m := range slices.Concat(all, unmended(t, c), mutantsIn(t, c, clausesDir)) {
		require.NoError(t, k.Check(m))
	}
}

func TestAMutantThatDoesNotCompile(t *testing.T) {
	tier.Require(t, tier.CI)
	c := open(t)
	m, err := mutation.Parse("nonsense.mutant", []byte(head+"--- raft/quorum/majority.go\n-func Majority(n int) int { return n/2 + 1 }\n+func Majority(n int) int { return none }\n"))
	require.NoError(t, err)
	const says = "mutant nonsense does not compile"
	k, err := c.Compiler(t.Context())
	require.NoError(t, err)
	err = k.Check(m)
	require.ErrorContains(t, err, says)
	require.ErrorContains(t, err, "raft/quorum/majority.go:")
	require.ErrorContains(t, err, "undefined: none")
	c.Cache = t.TempDir()
	_, err = c.Build(t.Context(), m)
	require.ErrorContains(t, err, says)
	left, err := os.ReadDir(c.Cache)
	require.NoError(t, err)
	require.Empty(t, left, "nothing half-made is left behind")
}

func TestFindingAMutant(t *testing.T) {
	c := open(t)
	m, err := c.Find(canary)
	require.NoError(t, err)
	require.Equal(t, canary, m.Argument)

	path := filepath.Join(t.TempDir(), "my-fault.mutant")
	require.NoError(t, os.WriteFile(path, []byte(head+"--- raft/log.go\n-x\n"), 0o666))
	m, err = c.Find(path)
	require.NoError(t, err)
	require.Equal(t, "my-fault", m.Name)
	require.Equal(t, path, m.Argument)
	all, err := mutation.Dir(filepath.Dir(path))
	require.NoError(t, err)
	require.Equal(t, []*mutation.Mutant{m}, all)

	for _, no := range []string{"quorum-fourth", "../mutants/" + canary, ""} {
		_, err = c.Find(no)
		require.ErrorContains(t, err, "unknown mutant", no)
		require.ErrorContains(t, err, canary, "it says which there are")
	}
	_, err = c.Find(filepath.Join(t.TempDir(), "absent.mutant"))
	require.ErrorIs(t, err, os.ErrNotExist)
	_, err = mutation.Dir(t.TempDir())
	require.ErrorContains(t, err, "has no .mutant files")
}

// Outside any checkout, Open uses the checkout that the program was built from. -trimpath removes its path.
func TestBuiltFromWhereItWas(t *testing.T) {
	c, err := mutation.Open(t.TempDir())
	if _, file, _, _ := runtime.Caller(0); !filepath.IsAbs(file) {
		require.ErrorIs(t, err, mutation.ErrNoSources)
		return
	}
	require.NoError(t, err)
	require.Equal(t, open(t).Root, c.Root)
}

func TestThereIsNothingToBuildFrom(t *testing.T) {
	mutation.Moved(t)
	_, err := mutation.Open(t.TempDir())
	require.ErrorIs(t, err, mutation.ErrNoSources)

	other := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(other, "go.mod"), []byte("module example.com/raftsim\n"), 0o666))
	_, err = mutation.Open(other)
	require.ErrorIs(t, err, mutation.ErrNoSources)

	t.Setenv("PATH", t.TempDir())
	_, err = mutation.Open(".")
	require.ErrorIs(t, err, mutation.ErrNoGo)
}
