package integration_test

import (
	"path"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
)

func TestSpellingsOfABuiltInName(t *testing.T) {
	nested := scenarios.ShippedIn("mit-6.5840")[0].Short()
	t.Chdir(t.TempDir())
	for want, names := range map[string][]string{
		nested:          {nested, path.Base(nested), path.Base(nested) + ".yaml", "scenarios/" + nested + ".yaml"},
		"bench/chaos-5": {scenarios.Chaos, "bench/chaos-5.yaml"},
	} {
		for _, name := range names {
			f, err := scenarios.Load(name)
			require.NoError(t, err, name)
			require.Equal(t, want, f.Short(), name)
		}
	}
	_, err := scenarios.Load("leader-failur")
	require.ErrorContains(t, err, "leader-failur: no such file or built-in scenario: did you mean leader-failure?")
}

// What a table of verdicts shows is enough to find a scenario by, and a folder is all that is in it.
func TestShippedFilesAreFoundByWhatTheyAreCalled(t *testing.T) {
	files, err := scenarios.Shipped()
	require.NoError(t, err)
	folders := map[string]int{}
	for _, f := range files {
		found, err := scenarios.Load(f.Scenario.Name)
		require.NoError(t, err)
		require.Equal(t, f.Path, found.Path)
		folders[path.Dir(f.Short())]++
	}
	require.NotZero(t, folders["mit-6.5840"])
	require.NotZero(t, folders["regressions"])
	require.Len(t, scenarios.ShippedIn("mit-6.5840"), folders["mit-6.5840"])
	require.Len(t, scenarios.ShippedIn("scenarios/regressions/"), folders["regressions"])
	for _, none := range []string{".", "", "scenarios", "bench", "mit"} {
		require.Empty(t, scenarios.ShippedIn(none), none)
	}
}
