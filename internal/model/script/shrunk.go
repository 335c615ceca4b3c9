package script

import (
	"regexp"
	"strings"
)

// ShrunkSuffix ends the name of a minimal scenario.
const ShrunkSuffix = "-shrunk"

// keptAbout matches the description that retest gives to a regression test.
var keptAbout = regexp.MustCompile(`^Regression test for (a failure|\S+), from .+\.$`)

// PreservesFailure reports whether the scenario reproduces a failure, or did so until its bug was fixed. It then
// describes no deployment, and has only the links that the failure needs.
func (s *Scenario) PreservesFailure() bool {
	return s.Violates() != "" || strings.HasSuffix(s.Name, ShrunkSuffix) || keptAbout.MatchString(s.About)
}
