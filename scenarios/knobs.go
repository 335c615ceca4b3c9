package scenarios

import (
	"fmt"
	"strings"

	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// A generator chooses knobs by the seed, and by the code that each value reaches in this build. Printed commands
// therefore fix them in the scenario's name, so that a retest keeps them with other seeds and another build.

// loadWithKnobs loads a name that has [script.KnobsSuffix].
func loadWithKnobs(under *subject.Subject, name string) (File, error) {
	base, rest, _ := strings.Cut(name, script.KnobsSuffix)
	text, _, _ := strings.Cut(rest, ":")
	knobs, err := script.ParseKnobs(text)
	if err != nil {
		return File{}, fmt.Errorf("%s: %w", name, err)
	}
	f, err := loadSelecting(under, base+rest[len(text):])
	switch gap := under.Capabilities().KnobsGap(); {
	case err != nil:
		return File{}, err
	case !f.generated || f.knobs != nil:
		return File{}, fmt.Errorf("%s: only a generator takes knobs in its name, and only once; a file has the key knobs",
			name)
	case under != nil && gap.Open():
		return File{}, fmt.Errorf("%s: %s; %s", name, gap.Reason, gap.Remedy)
	}
	f.Path += script.KnobsSuffix + knobs.String()
	f.knobs = &knobs
	return f, nil
}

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
