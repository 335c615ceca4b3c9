package commands

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/model/script"
)

// The reference is in the program, and a word of it is found with what it means and how it is written.
func TestDocsExplainsTheWordsOfAResult(t *testing.T) {
	for word, want := range map[string]string{
		"held": "Every situation", "partly": "only in part", "not shown": "only in part", "json": "fingerprint",
		"ops_unknown": "The size of the run", "states": "crash-with-unsynced",
	} {
		got := raftsim(t, "docs", word)
		require.Zero(t, got.code, got.err)
		require.Contains(t, got.out, want)
	}
}

func TestDocs(t *testing.T) {
	got := raftsim(t, "docs")
	require.Zero(t, got.code)
	require.True(t, strings.HasPrefix(got.out, script.Reference()))
	require.Contains(t, got.out, "\n  exit-codes  ")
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

	require.Equal(t, said{console.ExitUsage, "",
		"raftsim: the reference has no entry for \"partiton\"; did you mean raftsim docs partition?\n"},
		raftsim(t, "docs", "partiton"))
	require.Equal(t, said{console.ExitUsage, "",
		"raftsim: the reference has no entry for \"a(b\"; raftsim docs --help lists its topics\n"},
		raftsim(t, "docs", "a(b"))
}

// Every word that a file may use as a key can be looked up.
func TestDocsKnowsEveryKey(t *testing.T) {
	d, all := newDictionary(), Topics()
	words := allWords(d, all)
	for _, word := range []string{"name", "duration", "election_timeout", "crash", "partition", "disk", "timeline", "expect", "sometimes", "liveness", "linearizability", "leader-crashed"} {
		require.Contains(t, words, word)
	}
	for _, word := range words {
		_, err := lookUp(d, all, word)
		require.NoError(t, err)
	}
}

func TestDocsExplainsFailures(t *testing.T) {
	got := raftsim(t, "docs", "log-matching/accepted-without-previous")
	require.Zero(t, got.code)
	require.Regexp(t, `(?s)Rule: +In Raft, a follower rejects.*Source: +paper §5.3.*Usual causes: +Only the`, got.out)
	require.Contains(t, got.out, " rules/previous-entry\n")
	require.Contains(t, raftsim(t, "docs", "rules/previous-entry").out, "the previous entry matches (§5.3)")
	require.Equal(t, got, raftsim(t, "docs", "accepted-without-previous"))
	require.Equal(t, got, raftsim(t, "docs", "log-matching/accepted-without-previous#2"))

	shared := raftsim(t, "docs", "term-decreased").out
	require.Contains(t, shared, "monotonic/term-decreased\n")
	require.Contains(t, shared, "refinement/term-decreased\n")
	require.Regexp(t, `\n  no-winner +No candidate wins`, raftsim(t, "docs", "progress").out)
	require.Regexp(t, `\n  no-pre-vote +The bound of progress`, raftsim(t, "docs", "no-pre-vote").out)
	require.Regexp(t, `\n  5 +fuzz was interrupted`, raftsim(t, "docs", "exit-codes").out)
	require.Contains(t, raftsim(t, "docs", "two-vots").err, "did you mean raftsim docs two-votes?")
}
