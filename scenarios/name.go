package scenarios

import (
	"fmt"
	"strings"

	"raftsim/internal/generate/cases"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/scenarios/subject"
)

// loadName loads the source of a name, and applies its modifiers.
func loadName(under *subject.Subject, n testname.Name) (File, error) {
	settings, added := script.SplitAdded(n.Settings)
	f, err := loadTest(under, n)
	if err == nil {
		f, err = f.Set(settings...)
	}
	if err == nil {
		err = f.checkDistances()
	}
	if err == nil && n.Vary != "" {
		f, err = f.orCase(under).variations(n.Vary)
	}
	if err != nil {
		return File{}, err
	}
	f.generated = f.generated || f.Draw != nil
	switch gap := under.Capabilities().KnobsGap(); {
	case f.Draw == nil && len(n.Faults.Only)+len(n.Faults.Skip) > 0:
		return File{}, fmt.Errorf("%v: faults can only be selected for a generator, such as %s", n, Fuzz)
	case n.Knobs != nil && !f.generated:
		return File{}, fmt.Errorf("%v: only a generator takes knobs in its name; a file has the key knobs", n)
	case n.Knobs != nil && under != nil && gap.Open():
		return File{}, fmt.Errorf("%v: %s; %s", n, gap.Reason, gap.Remedy)
	}
	f = f.orCase(under)
	if draw := f.Draw; n.Pin != nil {
		if draw == nil {
			return File{}, fmt.Errorf("%v: %s is the same for every seed; remove the prefix", n, n.Source)
		}
		f.Draw = func(uint64) *script.Scenario { return draw(*n.Pin) }
	}
	f.Path = testname.Name{Pin: n.Pin, Source: f.Path, Faults: n.Faults, Knobs: n.Knobs}.String()
	f.pinned, f.faults, f.knobs = n.Pin, n.Faults, n.Knobs
	if err := f.checkTraits(under); err != nil {
		return f, err
	}
	return f.AddEntries(under, added...)
}

// loadTest loads the source of a name in its shape.
func loadTest(under *subject.Subject, n testname.Name) (File, error) {
	test, unknown, hasSuffix := strings.Cut(n.Source, ":")
	c, shaped := cases.At(test), n.Shape != shape.Shape{}
	switch {
	case shaped && (c == nil || n.Vary != ""):
		return File{}, fmt.Errorf("%v: %s is no case, rule or activity; in a scenario file, use the key shape",
			n, n.Vary+n.Source)
	case c == nil:
		return loadSource(under, n.Source)
	case hasSuffix:
		return File{}, fmt.Errorf("%v: unknown suffix %q; want :shape=, :only=, :skip= or %s, in this order",
			n, ":"+unknown, script.KnobsSuffix)
	case !shaped:
		return caseFile(c), nil
	}
	c, err := c.WithShape(under, n.Shape)
	if err != nil {
		return File{}, fmt.Errorf("%v: %w", n, err)
	}
	return caseFile(c), nil
}

// checkDistances refuses a user's deployment that places its clients, and leaves out a distance.
func (f File) checkDistances() error {
	if !f.Own() || f.Scenario.ClientRegions() == nil || f.Scenario.PreservesFailure() {
		return nil
	}
	if err := f.Scenario.CheckDistances(); err != nil {
		return script.Errors{{File: f.Path, What: err.Error()}}
	}
	return nil
}
