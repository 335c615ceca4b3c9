package scenarios

import (
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// A generator chooses knobs by the seed, and by the code that each value reaches in this build. Printed commands
// therefore fix them in the scenario's name, so that a retest keeps them with other seeds and another build.

// withFixedKnobs is [File.fitted] for a name that fixes the knobs.
func (f File) withFixedKnobs(under *subject.Subject, seed uint64, canceled func() error) *script.Scenario {
	knobs := *f.knobs
	f.knobs = nil
	s := *f.fitted(under, seed, canceled)
	s.Knobs = knobs
	return &s
}

// chosenKnobs returns the value of [Result].Knobs.
func (f File) chosenKnobs(seed uint64, o *Options) string {
	if !f.generated || f.knobs != nil || f.around != nil || len(o.Subject.Capabilities().Knobs()) == 0 {
		return ""
	}
	if knobs := f.fitted(o.Subject, seed, o.Canceled).Knobs; len(knobs) > 0 {
		return knobs.String()
	}
	return ""
}
