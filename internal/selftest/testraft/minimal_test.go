package main_test

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

func TestMinimalFileAsksOnlyWhatTheServerShows(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	buggy := withFlags(t, file, "-bug=vote-cleared")
	f, err := scenarios.LoadFor(buggy.Subject, "rules/one-vote-per-term")
	require.NoError(t, err)
	m, err := shrink.Shrink(f, 1, shrink.Options{Run: buggy, Runs: 8})
	require.NoError(t, err)
	text := regexp.MustCompile(`violates: .*`).ReplaceAll(m.Format(), []byte("always: safety"))
	f, err = scenarios.Parse("test.yaml", text)
	require.NoError(t, err)
	r := f.Run(1, withFlags(t, file))
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}
