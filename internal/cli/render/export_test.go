package render

// FaultTerms returns the kinds of faults, and their words in a summary.
func FaultTerms() (terms []string) {
	for _, fault := range wentWrong {
		terms = append(terms, fault.kind, fault.one, fault.several)
	}
	return terms
}
