package judge

import (
	"regexp"
	"strings"

	"raftsim/scenarios/internal/engine/faultmodel"
)

var otherViolation = regexp.MustCompile(`(?s)^expected a violation of \S+, but got (\S+): (.*)`)

// Violation returns the property and detail as the check reported them, without the labels for a fault outside the
// subject's model and for a violation other than the expected one.
func (r *Result) Violation() (property, detail string) {
	detail = faultmodel.Unlabel(r.Detail)
	if m := otherViolation.FindStringSubmatch(detail); m != nil && r.Property == ExpectedViolation {
		return m[1], faultmodel.Unlabel(m[2])
	}
	return r.Property, detail
}

// NotReproduced reports whether the scenario expects a violation and the run violated nothing.
func (r *Result) NotReproduced() bool {
	return r.Property == ExpectedViolation && strings.HasSuffix(r.Detail, "but the run passed")
}
