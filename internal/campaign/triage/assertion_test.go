package triage_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

func TestKnownEntryOfAnAssertion(t *testing.T) {
	symptom := func(message string) triage.Symptom {
		return triage.Symptom{Verdict: scenarios.Violation, Check: script.Assertion, Code: message}
	}
	for _, message := range []string{"read 1: #2 is \"new\"", "null", "12", "- ü {x}", `a\x1b`} {
		known, err := triage.ParseKnown("known.yaml", []byte(symptom(message).Cause().Entry()))
		require.NoError(t, err, message)
		require.NotNil(t, known.Match(symptom(message)), message)
		require.Nil(t, known.Match(symptom(message+"3")), message)
	}
}
