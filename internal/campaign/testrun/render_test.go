package testrun

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func TestAvailabilityBreaksBetweenClauses(t *testing.T) {
	r := scenariotest.Parse(t, "duration: 6s\nclients: {count: 2}\ntimeline: [{during: 1s..4s, crash: all}]").
		Run(1, scenarios.Options{})
	summary := verdict.Availability(&r)
	text := describeAvailability(summary, "")
	require.Contains(t, text, "\n")
	require.Equal(t, "available: "+summary.String(), strings.ReplaceAll(text, "\n           ", "; "))
}
