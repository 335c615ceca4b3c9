package triage

import (
	"context"

	"raftsim/internal/builtin"
	"raftsim/internal/engine/verdict"
	"raftsim/scenarios"
)

// comparisonsPerCause bounds the additional runs that test whether failures need the writes that crashes lost.
const comparisonsPerCause = 2

// CompareLosses sets Losses for the first violations of each cause that follow lost writes. Call it with the results in
// run order, so that the choice does not depend on which worker finishes first.
func (s *Sampler) CompareLosses(ctx context.Context, f scenarios.File, r *scenarios.Result) {
	if !Failed(r) {
		return
	}
	options := builtin.AsDefault(s.Options)
	options.Canceled = ctx.Err
	for i, one := range r.Split() {
		suspect := one.Verdict == scenarios.Violation && one.Finding != nil && len(one.LostFiles) > 0
		if !suspect || ctx.Err() != nil || !s.claimComparison(SymptomOf(&one).Cause()) {
			continue
		}
		c := verdict.WithoutLosses(&one, f.For(options.Subject, r.Seed), options)
		if c.File != "" {
			one.LostFiles = []string{c.File}
		}
		if i == 0 {
			r.Losses, r.LostFiles = c.Outcome(), one.LostFiles
		} else {
			r.Others[i-1].Losses, r.Others[i-1].LostFiles = c.Outcome(), one.LostFiles
		}
	}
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
