package triage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/model/signature"
)

func TestKnownMessageMatchesWithEarlierDisklessAdvice(t *testing.T) {
	const advice = "; the program never writes to disk, and a node has restarted; persist its state, or "
	s := Symptom{Check: "durable-promises", Code: "term-forgotten", Fields: failure.Fields{Node: 1, Term: 2}}
	message := s.kind().Message(s.Fields)
	s.Detail = message + advice + "add --skip-faults crash,stop,upgrade to run or fuzz"
	require.True(t, s.says(signature.Normalize(message+advice+"leave crashes out with fuzz --skip-faults crash")))
	require.False(t, s.says(signature.Normalize("another failure"+advice)))
}
