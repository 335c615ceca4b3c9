package mutation_test

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/recall"
	"raftsim/internal/selftest/switched"
	"raftsim/internal/util/tier"
)

// defaultParts selects parts of plain go test ./scenarios, the cheapest first. Pinned fingerprints are left out,
// because a correct edit changes them too.
var defaultParts = []string{
	"-test.run=^Test(Rules|RareBugs)$",
	"-test.run=^TestScenarios$ -most=2",
	"-test.run=^Test(Stages|Generated)$",
	"-test.run=^TestScenarios$",
}

// switchedSuite returns the built-in mutants and those of the clauses, and a function that runs a part of go test
// ./scenarios with one of them. That function skips its test without -every. edits replaces files of the checkout.
func switchedSuite(
	t *testing.T, edits map[string][]byte,
) ([]*mutation.Mutant, func(t *testing.T, mutant, args string) ([]byte, error)) {
	requireTier(t, tier.CI)
	c := open(t)
	all, err := c.Shipped()
	require.NoError(t, err)
	all = append(all, mutantsIn(t, c, clausesDir)...)
	program := filepath.Join(t.TempDir(), "scenarios.test")
	build := sync.OnceValue(func() error {
		files, err := switched.Files(c.Root, all)
		if err != nil {
			return err
		}
		maps.Copy(files, edits)
		return c.BuildTests(t.Context(), "scenarios", files, program)
	})
	return all, func(t *testing.T, mutant, args string) ([]byte, error) {
		if !*every {
			t.Skip("builds and runs go test ./scenarios: go test ./internal/campaign/mutation -every")
		}
		require.NoError(t, build())
		cmd := exec.CommandContext(t.Context(), program, append(strings.Fields(args), "-test.failfast")...)
		cmd.Dir = filepath.Join(c.Root, "scenarios")
		cmd.Env = append(os.Environ(), switched.Variable+"="+mutant, recall.Variable+"=off")
		return cmd.CombinedOutput()
	}
}

// The mutants of scenarios/regressions have their own test, in which their scenarios get only the first seeds.
func TestPlainGoTestCatchesEveryMutant(t *testing.T) {
	all, run := switchedSuite(t, nil)
	const control = "unmutated"
	for _, name := range append(namesOf(all), control) {
		t.Run(name, func(t *testing.T) {
			caught := slices.ContainsFunc(defaultParts, func(args string) bool {
				out, err := run(t, name, args)
				_, summary, failed := strings.Cut(string(out), "\nRaft failed ")
				t.Log(args, err, summary)
				return failed // a changed budget is no catch
			})
			require.Equal(t, name != control, caught, "a mutant that survives needs a file in scenarios/testdata/rare")
		})
	}
}

// A scenario that caught its mutant only with a few seeds would lose it at the next edit of the Raft.
func TestRareBugsNeedNoLuckySeed(t *testing.T) {
	requireTier(t, tier.CI)
	t.Parallel()
	c := open(t)
	paths, err := filepath.Glob(filepath.Join(c.Root, "scenarios/testdata/rare/*.yaml"))
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		m, err := c.Find(strings.TrimSuffix(filepath.Base(path), ".yaml"))
		require.NoError(t, err)
		program, err := c.Build(t.Context(), m)
		require.NoError(t, err)
		cmd := exec.CommandContext(t.Context(), program, "run", path, "--mutant", m.Name, "--seeds", "1..20", "--json")
		cmd.Env = append(os.Environ(), recall.Variable+"=off")
		out, err := cmd.Output()
		require.Error(t, err, m.Name)
		caught := 0
		for line := range strings.Lines(string(out)) {
			if strings.Contains(line, `"verdict":"violation"`) {
				caught++
			}
		}
		require.GreaterOrEqual(t, caught, 10, m.Name)
	}
}
