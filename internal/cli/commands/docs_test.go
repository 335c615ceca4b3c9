package commands

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
)

// The reference is in the program, and a word of it is found with what it means and how it is written.
func TestDocs(t *testing.T) {
	got := raftsim(t, "docs")
	require.Zero(t, got.code)
	require.Equal(t, script.Reference(), got.out)
	require.Contains(t, got.out, "\n\tduration: 20s ")

	got = raftsim(t, "docs", "reads:")
	require.Zero(t, got.code)
	require.Equal(t, `How reads are served: through the log, at a confirmed commit index (ReadIndex), or by a leader that holds a lease. Default: log.

cluster:
  reads: lease                 # log (default), index (ReadIndex) or lease
`, got.out)
	require.Contains(t, raftsim(t, "docs", "random").out,
		"timeline:\n  - during: 12s..13s\n    pause: random(2)\n\nSelectors are resolved ")
	require.Contains(t, raftsim(t, "docs", "split-vote").out, "a term had a candidate but ended without a leader")

	require.Equal(t, said{ExitUsage, "",
		"raftsim: the scenario reference has no entry for \"partiton\"; did you mean raftsim docs partition?\n"},
		raftsim(t, "docs", "partiton"))
	require.Equal(t, said{ExitUsage, "",
		"raftsim: the scenario reference has no entry for \"a(b\"; raftsim docs prints the whole reference\n"},
		raftsim(t, "docs", "a(b"))
}

// Every word that a file may use as a key can be looked up.
func TestDocsKnowsEveryKey(t *testing.T) {
	words := newDictionary().words()
	for _, word := range []string{"name", "duration", "election_timeout", "crash", "partition", "disk", "timeline", "expect", "sometimes", "liveness", "linearizability", "leader-crashed"} {
		require.Contains(t, words, word)
	}
	for _, word := range words {
		require.Zero(t, raftsim(t, "docs", word).code, word)
	}
}
