package commands

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/scenarios"
)

func TestList(t *testing.T) {
	var names []string
	for line := range strings.Lines(raftsim(t, "list").out) {
		name, about, _ := strings.Cut(line, " ")
		f, err := scenarios.Load(name)
		require.NoError(t, err)
		require.Equal(t, strings.Fields(f.Scenario.About), strings.Fields(about))
		names = append(names, name)
	}
	files, err := scenarios.Shipped()
	require.NoError(t, err)
	require.Len(t, names, len(files))
	require.Equal(t, basicScenarios, names[:5])

	require.Regexp(t, `^\{"name":"rapid-timeouts",.*\}\n$`, raftsim(t, "list", "RAPID-T", "--json").out)
	require.Equal(t, console.ExitUsage, raftsim(t, "list", "no such text").code)
}
