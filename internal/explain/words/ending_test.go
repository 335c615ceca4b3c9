package words_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/words"
	"raftsim/internal/model/script"
)

func TestAnEndingSaysWhatWasExpected(t *testing.T) {
	for _, x := range []struct{ property, detail, says string }{
		{"", "", "No check failed"},
		{"counts", "0 commits from 4s to 4.2s, expected commits >= 1", "There were 0 commits from 4s to 4.2s instead of at least 1"},
		{"counts", "1 elections in the run, expected elections == 0",
			"There was 1 election won in the run instead of exactly 0"},
		{"counts", "n3 has not applied 7 of 9 committed entries, expected a lag < 5", "n3 has not applied 7 of 9 committed entries"},
		{"leader-elected", "no leader was ever elected", "The cluster had no leader at the deadline"},
		{"leader-elected", "n1 leads term 2 and a majority follows it, expected no leader from 1s to 2s",
			"n1 leads the cluster, but no leader was expected from 1s to 2s"},
		{"leader-elected", "no leader within 2 terms of the last crash at 3s, when the term was 1; now it is 5", "The cluster needed more than 2 terms to elect a leader after the crash at 3s"},
		{"election-safety", "n1 was elected twice in term 2", "n1 was elected twice in term 2 (paper §5.2, Election Safety)"},
		{"no-panic", `n3 halted: the core broke the contract of subject.Core, "Every node that it names exists, wherever it names one.": it follows node 7`,
			"n3 violated the subject.Core contract: it follows node 7"},
		{"election-safety", "n1 and n2 both lead term 3", "n1 and n2 both lead the cluster in term 3 (paper §5.2, Election Safety)"},
		{"committed-entries", "n3, leader of term 31, committed index 179, whose entry is of term 29, without one of its own term",
			"n3 commits an entry of an earlier term by counting replicas: entry 179 is of term 29, and n3 leads term 31 (paper §5.4.2)"},
	} {
		require.Equal(t, x.says, words.Ending(x.property, x.detail))
	}
}

func TestEveryPropertyHasWords(t *testing.T) {
	for _, p := range script.Properties() {
		require.NotContains(t, words.Ending(p, "something else"), "The check "+p)
	}
}

func TestRoundedKeepsMilliseconds(t *testing.T) {
	require.Equal(t, "1.311s, 2.257s, 31ms, 1.5ms, 62.345s",
		words.Rounded("1.311s, 2.2579s, 31.2345ms, 1.5ms, 1m2.3456s"))
}
