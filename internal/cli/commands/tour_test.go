package commands

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/scenarios"
)

// The first command shows something within seconds, and ends with what to type to see it.
func TestTour(t *testing.T) {
	got := running(t.Context(), func(ctx context.Context, s console.Streams) error {
		return tour(ctx, s, scenarios.Options{})
	})
	require.Zero(t, got.code, got.err)
	for _, at := range tourStops() {
		require.Contains(t, got.out, "  "+at.what+" ")
	}
	require.Equal(t, len(tourStops())-1, strings.Count(got.out, "  all passed\n"))
	require.Contains(t, got.out, "  stale reads\n")
	for line := range strings.Lines(got.out) {
		require.LessOrEqual(t, len(line), 120, line)
	}
	_, rest, found := strings.Cut(got.out, "\n  raftsim replay ")
	require.True(t, found, got.out)
	line, _, _ := strings.Cut(rest, "\n")
	shown := raftsim(t, append([]string{"replay"}, strings.Fields(line)...)...)
	require.Zero(t, shown.code)
	require.Contains(t, shown.out, "\nPASS: the scenario expects this failure")
	require.Contains(t, got.out, "The last scenario expects stale reads, so it counts as a pass.",
		"what the replay says as well")
}

func TestTourLeavesFailuresToTheDefaultRun(t *testing.T) {
	require.Zero(t, running(t.Context(), func(ctx context.Context, s console.Streams) error {
		return tour(ctx, s, panicking())
	}))
	got := running(t.Context(), runs(runFlags{options: panicking()}))
	require.Equal(t, console.ExitViolation, got.code)
	require.Contains(t, got.out, "panicked: out of patience")
}
