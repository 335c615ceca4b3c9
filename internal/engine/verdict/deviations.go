package verdict

import (
	"slices"

	"raftsim/internal/engine/activity"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timers"
	"raftsim/internal/failure"
)

// deviates records a warning or a wrong timer, and reports whether the run continues. It ends at one that it selects by
// its ID, so that a warning is explained and shrunk like a failure.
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
	if c.r.variant != nil {
		c.r.noteKnobs(&one)
	}
	c.deviations = append(c.deviations, one)
	return true
}

// timerFailures returns the wrong timers as failures. They are reported as such only if no failure has ended the run,
// because the harm that a wrong timer does says more about it.
func (c *continuation) timerFailures() (failures []Failure) {
	for _, d := range c.distinctDeviations() {
		if !d.Finding.Warning {
			d.Verdict, d.Selector = Violation, ""
			failures = append(failures, d)
		}
	}
	return failures
}

// deviationsBeside returns the deviations that are neither among a run's failures nor their effects.
func (c *continuation) deviationsBeside(failures []Failure) []Failure {
	return slices.DeleteFunc(c.distinctDeviations(), func(d Failure) bool {
		return slices.ContainsFunc(failures, func(f Failure) bool {
			return f.Finding == d.Finding || endsIn(d, f) || silences(&f, &d)
		})
	})
}

// endsIn reports whether a warning is about an activity that a check has then found to be stuck.
func endsIn(warning, f Failure) bool {
	return activity.Defines(failure.Lookup(warning.Property, warning.Code)) && f.Fields.Stall != "" &&
		warning.Fields.Stall != "" && warning.Fields.Node == f.Fields.Node
}

// distinctDeviations omits a late election if a finding of the same weight names the message that postpones elections.
func (c *continuation) distinctDeviations() []Failure {
	return slices.DeleteFunc(slices.Clone(c.deviations), func(late Failure) bool {
		return late.Code == timers.ElectionLate.Code && slices.ContainsFunc(c.deviations, func(d Failure) bool {
			return d.Finding.Warning == late.Finding.Warning &&
				(d.Code == timers.RestartedByRefusal.Code || d.Code == timers.RestartedByMessage.Code)
		})
	})
}
