package script

import "strings"

const (
	// ShrunkSuffix ends the name of a minimal scenario.
	ShrunkSuffix = "-shrunk"
	// KeptPrefix starts the description of a regression test that was made from a saved failure.
	KeptPrefix = "Regression test for "
)

// PreservesFailure reports whether the scenario reproduces a failure, or did so until its bug was fixed. It then
// describes no deployment: it has only the links that the failure needs, and a single seed is no count.
func (s *Scenario) PreservesFailure() bool {
	return s.Violates() != "" || strings.HasSuffix(s.Name, ShrunkSuffix) || strings.HasPrefix(s.About, KeptPrefix)
}
