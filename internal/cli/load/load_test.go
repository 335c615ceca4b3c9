package load

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/generate/cases"
	"raftsim/scenarios"
)

func TestScenarioNamedTwiceIsLoadedOnce(t *testing.T) {
	files, err := Scenarios(console.Streams{}, []string{"cases", "cases/election"})
	require.NoError(t, err)
	require.Len(t, files, len(cases.Paths()))
}

func TestEveryBadArgumentIsReported(t *testing.T) {
	var diagnostics strings.Builder
	_, err := Scenarios(console.Streams{Err: &diagnostics}, []string{"a.yaml", "leader-failure", "b.yaml"})
	require.Equal(t, console.ExitUsage, console.CodeOf(err))
	require.Regexp(t, `(?s)a.yaml: no such file.*b.yaml: no such file`, diagnostics.String())
}

func TestSelectionNeedsOneSeed(t *testing.T) {
	var cmd cobra.Command
	var f Selection
	f.Add(&cmd)
	resolve := func() (Run, error) {
		return f.Resolve(t.Context(), console.Streams{}, "leader-failure", &mutant.Flag{}, scenarios.Options{})
	}
	_, err := resolve()
	require.ErrorContains(t, err, "--seed is required")
	require.NoError(t, cmd.ParseFlags([]string{"--seed", "7"}))
	run, err := resolve()
	require.NoError(t, err)
	require.EqualValues(t, 7, run.Seed)
}
