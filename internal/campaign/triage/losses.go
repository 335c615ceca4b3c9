package triage

import (
	"context"

	"raftsim/internal/engine/verdict"
	"raftsim/scenarios"
)

// comparisonsPerCause bounds the additional runs that test whether failures need the writes that crashes lost.
const comparisonsPerCause = 2

// testLosses sets r.Losses for the first violations of each cause that follow lost writes.
func (s *Sampler) testLosses(ctx context.Context, f scenarios.File, r *scenarios.Result) {
	if r.Verdict != scenarios.Violation || r.Finding == nil || len(r.LostFiles) == 0 || ctx.Err() != nil {
		return
	}
	if !s.claimComparison(SymptomOf(r).Cause()) {
		return
	}
	options := s.Options
	options.Canceled = ctx.Err
	r.Losses = verdict.WithoutLosses(r, f.For(options.Subject, r.Seed), options).Outcome()
}

func (s *Sampler) claimComparison(cause Cause) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.compared[cause] >= comparisonsPerCause || len(s.compared) >= maxCauses {
		return false
	}
	if s.compared == nil {
		s.compared = map[Cause]int{}
	}
	s.compared[cause]++
	return true
}
