package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"raftsim/internal/generate/effect"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// checkRunnable refuses a combination whose row would describe another setting or another scenario than it names.
// source is the text without the settings.
func (c *Combination) checkRunnable(source []byte, under *subject.Subject) error {
	sc, caps := c.File.Scenario, under.Capabilities()
	if !sc.PreservesFailure() {
		if err := sc.CheckDistances(); err != nil {
			return err
		}
	}
	written := script.Written(source, c.Settings)
	varied := slices.DeleteFunc(written, func(k script.Key) bool { return k.Line != 0 })
	if ignored := effect.Ignored(under, "--vary", varied); ignored != nil {
		return errors.New(ignored[0])
	}
	for _, e := range sc.Timeline {
		gap := cmp.Or(caps.Action(e.Action), caps.Feature(faultmodel.Feature(e.Action)))
		if gap.Open() && c.File.Own() {
			return fmt.Errorf("line %d: %s cannot be carried out: %s (%s)", e.Position.Line, e.Action.Verb(), gap.Reason,
				cmp.Or(gap.Remedy, "remove that entry"))
		}
	}
	return nil
}
