package rule

// Suspects lists the situations that the failure of one run may depend on. The failing situation is often not counted,
// because the run ends in it, and damage from an earlier one may show late. So a situation is ruled out only by
// evidence: it could not arise, or the run was over before its trial.
func (e *Evidence) Suspects() (situations []string) {
	for _, r := range e.Required {
		ruledOut := r.Futile || r.Moot || r.Skipped && !r.Tried
		if !ruledOut || e.Count(r.What) > 0 {
			situations = append(situations, r.What)
		}
	}
	if situations == nil && len(e.Required) > 0 && e.Required[0].Skipped { // the run ended while preparing it
		return []string{e.Required[0].What}
	}
	return situations
}
