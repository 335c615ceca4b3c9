package full

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDocsDefinesTermsAndSituations(t *testing.T) {
	for word, want := range map[string]string{
		"situation":               "would reveal it",
		"default run":             "if it gets no scenario",
		"stepped core":            "subject.Stepped",
		"rules/only-voters":       "1. n4 joins as a learner",
		"habit":                   "leaves to an implementation",
		"effort":                  "--effort quick",
		"start-up check":          "learns a server's protocol",
		"rules/one-vote-per-term": "rival(s) asked a node that had already voted",
	} {
		require.Contains(t, raftsim(t, "docs", word).out, want)
	}
}
