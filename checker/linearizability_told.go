package checker

// Contradicting returns the conflicting operations in call order, or nil if the history is linearizable. A large
// conflict is reduced to the operations that demonstrate it.
func (o Outcome) Contradicting() []Operation { return o.shown(false) }

// Before returns the last operations on the key that precede those of [Outcome.Contradicting].
func (o Outcome) Before() []Operation { return o.shown(true) }

func (o Outcome) shown(before bool) []Operation {
	if o.Verdict == VerdictLinearizable {
		return nil
	}
	var all []Operation
	for _, it := range o.view.items {
		if it.call <= o.To && it.call < o.From == before {
			all = append(all, *it.op)
		}
	}
	return all
}
