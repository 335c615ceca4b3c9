package triage

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

func TestComparisonsFollowRunOrder(t *testing.T) {
	f, err := scenarios.Parse("x.yaml", []byte("name: x\nduration: 1ms\n"))
	require.NoError(t, err)
	results := slices.Repeat([]scenarios.Result{{
		Verdict: scenarios.Violation, Property: script.Progress, Seed: 1, LostFiles: []string{"/log"},
		Finding: &observe.Finding{Property: script.Progress},
	}}, 3)
	var s Sampler
	s.firstOfCause(&results[0]) // repeating a made-up failure would expose it
	for i := range slices.Backward(results) {
		s.Verify(t.Context(), uint64(2+i), f, &results[i])
	}
	var got []verdict.LossTest
	for i := range results {
		s.CompareLosses(t.Context(), f, &results[i])
		got = append(got, results[i].Losses)
	}
	require.Equal(t, []verdict.LossTest{verdict.LossesNeeded, verdict.LossesNeeded, ""}, got)
}
