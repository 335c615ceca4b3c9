package fuzz_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

func TestFollowUpRepeatsTheRunUpToTheWarning(t *testing.T) {
	for seed := range uint64(60) {
		s := generate.Expiries(seed, generate.Setup{})
		if len(s.Timeline) == 0 { // the test of a rule gets no follow-up
			continue
		}
		clue := generate.Clue{Code: "lease-overrun", Node: 1, At: s.Duration / 2}
		original := scenarios.File{Scenario: s}
		original.Run(seed, scenarios.Options{AtEnd: func(r *scenarios.Run) {
			for _, started := range r.Started() {
				clue.Include(s, started.Entry, started.At, started.EndedEarly)
			}
		}})
		text := script.Format(generate.FollowUp(s, seed, clue, int(seed), nil, generate.Selection{}))
		next, err := scenarios.Parse("next.yaml", text)
		require.NoError(t, err, "%s", text)
		prefix := scenarios.Options{StopAt: clue.At}
		before, after := original.Run(seed, prefix), next.Run(seed, prefix)
		require.Equal(t, []uint64{before.Bytes, before.Term}, []uint64{after.Bytes, after.Term}, "seed %d", seed)
		r := next.Run(seed, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, "seed %d: %s", seed, r.Line())
	}
}
