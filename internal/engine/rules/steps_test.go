package rules

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/situation"
)

func TestEveryRuleHasSteps(t *testing.T) {
	var names []string
	for _, r := range situation.Definitions() {
		names = append(names, r.Name)
		require.GreaterOrEqual(t, len(Steps(r.Name)), 2, "explain %s in steps.go", r.Name)
		require.Regexp(t, `\bn\d\b`, strings.Join(Steps(r.Name), " "), "the steps of %s name no node", r.Name)
	}
	require.ElementsMatch(t, names, slices.Collect(maps.Keys(steps)))
}
