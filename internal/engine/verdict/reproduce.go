package verdict

import "raftsim/internal/failure"

// Violation returns the property and detail as the check reported them, without the labels for a fault outside the
// subject's model and for a violation other than the expected one.
func (r *Result) Violation() (property, detail string) {
	if f := r.Finding; f != nil {
		return f.Property, f.Detail
	}
	return r.Property, r.Detail
}

// NotReproduced reports whether the scenario expects a violation and the run violated nothing.
func (r *Result) NotReproduced() bool {
	return r.Property == ExpectedViolation && r.Code == failure.NotReproduced.Code
}
