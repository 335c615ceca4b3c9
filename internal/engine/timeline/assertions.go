package timeline

import "raftsim/internal/model/assertion"

// Assertions returns the ledger to which the run's programs report. It is nil before the first node has booted, and
// for a subject that has no native programs.
func (p *Play) Assertions() *assertion.Ledger {
	if source, ok := p.World.Resource().(assertion.Source); ok {
		return source.Assertions()
	}
	return nil
}

// AssertionSummary returns the outcomes of the assertions and workload commands so far.
func (p *Play) AssertionSummary() (s assertion.Summary) {
	ledger := p.Assertions()
	if ledger != nil {
		s = ledger.Summary()
	}
	if p.commands != nil {
		s.Add(p.commands.Summary(ledger))
	}
	return s
}
