// Package scenariotest runs small scenarios for the tests of other packages.
package scenariotest

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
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

// Healed plays seeds of a scenario that expects liveness, and returns the results.
func Healed(t *testing.T, seeds uint64, text string, o scenarios.Options) []scenarios.Result {
	t.Helper()
	f := Parse(t, text)
	var results []scenarios.Result
	for seed := range seeds {
		results = append(results, f.Run(seed, o))
	}
	return results
}

// RequireAllPass requires that every run has passed, and has had its liveness checked.
func RequireAllPass(t *testing.T, results []scenarios.Result) {
	t.Helper()
	for _, r := range results {
		require.Equal(t, scenarios.Pass, r.Verdict, "seed %d: %s", r.Seed, r.Line())
		for _, line := range r.NotExercised {
			require.NotContains(t, line, "liveness", "seed %d", r.Seed)
		}
	}
}

// FailureIDs lists the failures of a run.
func FailureIDs(r scenarios.Result) (ids []string) {
	for _, one := range r.Split() {
		ids = append(ids, one.ID)
	}
	return ids
}

// Only returns options that watch no invariants but the named ones, so that a run reaches a later failure.
func Only(o scenarios.Options, invariants ...string) scenarios.Options {
	o.Unwatched = slices.DeleteFunc(checker.Properties(), func(name string) bool {
		return slices.Contains(invariants, name)
	})
	return o
}
