package explain_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/builtin"
	"raftsim/internal/explain/gotrace"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// The trace of a stall ends early, and is accepted only if it has the fingerprint of a run that ends there too.
func TestShortenedTraceMatchesAShortenedRun(t *testing.T) {
	const text = "name: short\nduration: 2s\n"
	f, err := scenarios.Parse("short.yaml", []byte(text))
	require.NoError(t, err)
	sc, err := script.Read("short.yaml", []byte(text))
	require.NoError(t, err)
	trace := gotrace.Record(&gotrace.Request{Seed: 1, StopAtEvent: 50}, sc, builtin.AsDefault(scenarios.Options{}))
	require.Equal(t, f.Run(1, scenarios.Options{StopAtEvent: 50}).Fingerprint, trace.Fingerprint)
	require.NotEqual(t, f.Run(1, scenarios.Options{}).Fingerprint, trace.Fingerprint)
}
