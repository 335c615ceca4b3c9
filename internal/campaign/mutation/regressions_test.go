package mutation_test

import (
	"flag"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation"
	"raftsim/scenarios"
)

const regressions = "regressions"

// unmended are the mutants that undo mends of faults that were found in this project.
func unmended(t *testing.T, c *mutation.Checkout) []*mutation.Mutant {
	t.Helper()
	all, err := mutation.Dir(filepath.Join(c.Root, "scenarios", regressions))
	require.NoError(t, err)
	return all
}

// Building every mutant takes minutes. The short tests show that they all apply and type-check.
var every = flag.Bool("every", false, "build and run every mutant, instead of a sample")

// sampledRegressions are run without -every. The message storm is not among them: on a busy machine, one of its runs
// can outlast the hunter's limit of real time.
var sampledRegressions = []string{
	"clock-set-back-costs-a-vote",
	"leader-with-its-clock-set-back",
	"snapshot-in-small-parts",
}

// Every file in scenarios/regressions has a mutant that reverts its fix, and fails with that mutant.
func TestEveryRegressionFailsWithItsMendUndone(t *testing.T) {
	c := open(t)
	var files []string
	for _, f := range scenarios.ShippedIn(regressions) {
		files = append(files, f.Path)
	}
	slices.Sort(files)
	all := unmended(t, c)
	require.Len(t, files, len(all), "each built-in regression has a mutant of its name, and is in scenarios/builtin.go")
	for _, name := range sampledRegressions {
		require.True(t, slices.ContainsFunc(all, func(m *mutation.Mutant) bool { return m.Name == name }), name)
	}
	for k, m := range all {
		require.Equal(t, m.Name+".yaml", filepath.Base(files[k]))
		t.Run(m.Name, func(t *testing.T) {
			t.Parallel()
			if testing.Short() || !*every && !slices.Contains(sampledRegressions, m.Name) {
				t.Skip("builds a raftsim: go test ./internal/campaign/mutation -every")
			}
			file, err := scenarios.Load(regressions + "/" + m.Name)
			require.NoError(t, err)
			h := mutation.Hunter{Checkout: c, Worlds: []scenarios.File{file}, Hunts: 1, Seeds: 5}
			score, err := h.Hunt(t.Context(), m)
			require.NoError(t, err)
			require.Empty(t, score.Alarms, "runs that the shipped core fails")
			require.True(t, score.Caught)
			require.Equal(t, m.Property, score.Property)
		})
	}
}
