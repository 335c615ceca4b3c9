package mutation_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/selftest/switched"
	"raftsim/internal/util/tier"
)

// clausesDir has the mutants of the paper's clauses, relative to a checkout.
const clausesDir = mutation.Folder + "/clauses"

func mutantsIn(t *testing.T, c *mutation.Checkout, dir string) []*mutation.Mutant {
	t.Helper()
	all, err := mutation.Dir(filepath.Join(c.Root, dir))
	require.NoError(t, err)
	return all
}

var switchedCommand = sync.OnceValues(func() (string, error) {
	c, err := mutation.Open(".")
	if err != nil {
		return "", err
	}
	clauses, err := mutation.Dir(filepath.Join(c.Root, clausesDir))
	if err != nil {
		return "", err
	}
	reverts, err := mutation.Dir(filepath.Join(c.Root, "scenarios", regressions))
	if err != nil {
		return "", err
	}
	return switched.Command(context.Background(), c, append(clauses, reverts...)...)
})

// switchedOn returns a function that writes a script which runs the switched build with a mutant below scenarios. For
// any other mutant, the function returns "".
func switchedOn(t *testing.T, c *mutation.Checkout) func(*mutation.Mutant) (string, error) {
	return func(m *mutation.Mutant) (string, error) {
		if !strings.HasPrefix(m.Path, filepath.Join(c.Root, "scenarios")) {
			return "", nil
		}
		command, err := switchedCommand()
		if err != nil {
			return "", err
		}
		path := filepath.Join(t.TempDir(), "raftsim")
		script := fmt.Appendf(nil, "#!/bin/sh\nexport %s=%s\nexec %q \"$@\"\n", switched.Variable, m.Name, command)
		// A process that is forked while the file is open for writing would make its execution fail with ETXTBSY.
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
		return path, os.WriteFile(path, script, 0o700)
	}
}

// The test does not search for another run, so a check that has become weaker cannot go unnoticed.
func TestStoredRunsCatchEveryMutant(t *testing.T) {
	requireTier(t, tier.CI)
	t.Parallel()
	c := open(t)
	all, err := c.Shipped()
	require.NoError(t, err)
	for _, m := range all {
		t.Run(m.Name, func(t *testing.T) {
			t.Parallel()
			f, seed, ok := storedCatch(t, m.Name)
			require.True(t, ok, "%s has no run for this mutant; run make catches", catchesFile)
			program, err := c.Build(t.Context(), m)
			require.NoError(t, err)
			catch, err := c.TrySeed(t.Context(), program, m, f, seed)
			require.NoError(t, err)
			require.Empty(t, catch.Alarms, "the run also fails without the mutant")
			require.True(t, catch.Caught, "seed %d of %s no longer catches it; if runs changed on purpose, run make catches",
				seed, f.Path)
		})
	}
}
