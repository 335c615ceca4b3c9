// Package scenariotest plays small scenarios in the tests of the packages beside it.
package scenariotest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
)

// Clients is a line of a scenario with a few clients.
const Clients = "\nclients: {count: 2, rate: 50/s, keys: 2, timeout: 200ms}\n"

// Writers is a line of a scenario with clients that only write.
const Writers = "\nclients: {count: 4, rate: 25/s, timeout: 100ms, mix: {put: 100%}}"

// Play plays a scenario with seed 1.
func Play(t *testing.T, text string, o scenarios.Options) scenarios.Result {
	t.Helper()
	return Parse(t, text).Run(1, o)
}

// Parse reads a scenario that has no name.
func Parse(t *testing.T, text string) scenarios.File {
	t.Helper()
	f, err := scenarios.Parse("test.yaml", []byte("name: test\n"+strings.TrimPrefix(text, "\n")))
	require.NoError(t, err)
	return f
}

// RequireViolation sees that a run broke a property, and how.
func RequireViolation(t *testing.T, r scenarios.Result, property, detail string) {
	t.Helper()
	require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
	require.Equal(t, property, r.Property, r.Line())
	require.Contains(t, r.Detail, detail)
}
