package commands

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

// The first command shows something within seconds, and ends with what to type to see it.
func TestTour(t *testing.T) {
	got := raftsim(t, "run")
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
	require.Contains(t, shown.out, "\nas expected, linearizability")
	require.Contains(t, got.out, "The last scenario expects stale reads, so it counts as a pass.",
		"what the replay says as well")
}

// A failure of the Raft under test is what the tour shows, and not the one that is meant to be.
func TestTourOfABrokenRaft(t *testing.T) {
	got := running(t.Context(),
		func(ctx context.Context, s console.Streams) error {
			return tour(ctx, s, &runFlags{options: panicking()})
		})
	require.Equal(t, 1, got.code)
	require.Contains(t, got.out, "  20 of 20 failed\n")
	require.Regexp(t, `(?m)^no-panic: n\d panicked: out of patience .*\nSee what led to it:\n\n  raftsim replay [a-z-]+ --seed \d+\n$`, got.out)
}

// Whoever asks for anything gets that, as ever: the tour is for `raftsim run` alone.
func TestTourIsForNobodyElse(t *testing.T) {
	all := raftsim(t, "run", "--all", "--seeds", "1..1")
	require.Greater(t, strings.Count(all.out, "\n"), 80)
	table, _, _ := strings.Cut(all.out, " runs in ")
	require.Contains(t, raftsim(t, "run", "--seeds", "1..1").out, table)
	require.Equal(t, said{2, "", "raftsim: --all runs every built-in scenario; remove either x.yaml or --all\n"},
		raftsim(t, "run", "--all", "x.yaml"))
}
