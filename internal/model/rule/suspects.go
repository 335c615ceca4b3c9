package rule

// Suspects lists the situations that the failure of one run may depend on. The failing situation is often not counted,
// because the run ends in it, and damage from an earlier one may show late. So a situation is ruled out only by
// evidence: it could not arise, or the run ended in an earlier trial that did not bring it about by chance. Steps
// outside a trial may aim at any situation.
func (e *Evidence) Suspects() (situations []string) {
	for _, r := range e.Required {
		ruledOut := r.Futile || r.Moot || e.EndedInTrial && r.Skipped && !r.Tried
		if !ruledOut || r.Arose || e.Count(r.What) > 0 {
			situations = append(situations, r.What)
		}
	}
	return situations
}
