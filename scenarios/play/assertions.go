package play

import "raftsim/scenarios/internal/engine/assertion"

// Assertions returns the ledger to which the run's programs report. It is nil before the first node has booted, and
// for a subject that has no native programs.
func (p *Play) Assertions() *assertion.Ledger {
	if source, ok := p.World.Resource().(assertion.Source); ok {
		return source.Assertions()
	}
	return nil
}

// AssertionSummary returns the outcomes of the assertions so far.
func (p *Play) AssertionSummary() (s assertion.Summary) {
	if l := p.Assertions(); l != nil {
		s = l.Summary()
	}
	return s
}
