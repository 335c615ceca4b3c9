package verdict

import (
	"slices"

	"raftsim/internal/engine/observe"
)

// deviates records a warning, and reports whether the run continues. It ends at a warning that it selects by its ID, so
// that a warning is explained and shrunk like a failure.
func (c *continuation) deviates(f *observe.Finding) bool {
	id := failureID(f, nil)
	switch {
	case c.invalidatedBy(f) != "", slices.ContainsFunc(c.deviations, func(d Failure) bool { return d.ID == id }):
		return true
	case c.selection == id:
		return false
	}
	one := c.r.newFailure(f, nil)
	one.Verdict, one.Selector, one.Detail = Pass, id, f.Detail
	c.deviations = append(c.deviations, one)
	return true
}
