package mutation_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// catchesFile has a line for each mutant: its name, a scenario that catches it, and the seed.
const catchesFile = "testdata/catches.txt"

var update = flag.Bool("update", false, "store the result of each search in "+catchesFile)

// catchesMu guards catchesFile.
var catchesMu sync.Mutex

// storedCatches returns the fields of each line in catchesFile.
func storedCatches(t *testing.T) [][]string {
	t.Helper()
	text, err := os.ReadFile(catchesFile)
	require.NoError(t, err)
	var rows [][]string
	for line := range strings.Lines(string(text)) {
		row := strings.Fields(line)
		require.Len(t, row, 3, "%s: want a mutant, a scenario and a seed", catchesFile)
		rows = append(rows, row)
	}
	return rows
}

// storedCatch returns the scenario and seed that last caught a mutant, and reports whether there are any.
func storedCatch(t *testing.T, name string) (scenarios.File, uint64, bool) {
	t.Helper()
	catchesMu.Lock()
	defer catchesMu.Unlock()
	for _, row := range storedCatches(t) {
		if row[0] == name {
			f, err := scenarios.Load(row[1])
			require.NoError(t, err)
			seed, err := strconv.ParseUint(row[2], 10, 64)
			require.NoError(t, err)
			return f, seed, true
		}
	}
	return scenarios.File{}, 0, false
}

// storeCatch records a catch. A generated scenario is saved as a file, so that it survives changes to its generator.
func storeCatch(t *testing.T, name string, catch mutation.Catch) {
	t.Helper()
	catchesMu.Lock()
	defer catchesMu.Unlock()
	if catch.Drawn {
		f, err := scenarios.Load(catch.File)
		require.NoError(t, err)
		catch.File = "testdata/generated/" + name + ".yaml"
		require.NoError(t, os.MkdirAll(filepath.Dir(catch.File), 0o777))
		require.NoError(t, os.WriteFile(catch.File, script.Format(f.With(catch.Seed)), 0o666))
	}
	lines := []string{fmt.Sprintln(name, catch.File, catch.Seed)}
	for _, row := range storedCatches(t) {
		if row[0] != name {
			lines = append(lines, strings.Join(row, " ")+"\n")
		}
	}
	slices.Sort(lines)
	require.NoError(t, os.WriteFile(catchesFile, []byte(strings.Join(lines, "")), 0o666))
}

// catchOf returns a run that fails with the mutant's binary and passes without the mutant. It searches only if the
// stored run no longer does.
func catchOf(t *testing.T, c *mutation.Checkout, m *mutation.Mutant, binary string) mutation.Catch {
	t.Helper()
	if f, seed, ok := storedCatch(t, m.Name); ok {
		catch, err := c.TrySeed(t.Context(), binary, m, f, seed)
		require.NoError(t, err)
		if catch.Caught {
			return catch
		}
	}
	// The prefix makes CI print the line although the test passes.
	t.Logf("NOTE: no stored run catches %s, so it takes a search; run make catches", m.Name)
	catch := search(t, c, m)
	if *update {
		storeCatch(t, m.Name, catch)
	}
	return catch
}

// search tries the mutant's own scenario if it has one, and otherwise the built-in and then generated scenarios.
func search(t *testing.T, c *mutation.Checkout, m *mutation.Mutant) mutation.Catch {
	t.Helper()
	worlds, err := mutation.Worlds()
	require.NoError(t, err)
	generators, err := mutation.Drawn()
	require.NoError(t, err)
	h := mutation.Hunter{
		Checkout: c, Worlds: append(worlds, scenarios.ShippedIn(regressions)...), Hunts: 1, Seeds: 30,
		Drawn: generators, DrawnSeeds: 10_000,
	}
	for _, dir := range []string{"testdata/", "../../../scenarios/testdata/rare/"} {
		if own, err := scenarios.Load(dir + m.Name + ".yaml"); err == nil {
			h.Worlds, h.Seeds = []scenarios.File{own}, mutation.SeedsPerHunt
			break
		}
	}
	var catch mutation.Catch
	h.Each = func(_ *mutation.Mutant, _ int, c *mutation.Catch) { catch = *c }
	_, err = h.Hunt(t.Context(), m)
	require.NoError(t, err)
	require.True(t, catch.Caught, "no scenario catches %s", m.Name)
	return catch
}

func TestStoredCatchesExist(t *testing.T) {
	c := open(t)
	for _, row := range storedCatches(t) {
		_, err := c.Find(row[0])
		require.NoError(t, err, catchesFile)
		_, err = scenarios.Load(row[1])
		require.NoError(t, err, catchesFile)
	}
}
