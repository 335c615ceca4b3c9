package shrink

import (
	"slices"

	"raftsim/internal/model/script"
)

// dropLabelled removes whole activities from the timeline. A walk has several entries for each, which are of little
// use one by one.
func (s *shrinker) dropLabelled() {
	labels := func() []string { return script.Activities(s.now.Scenario.Timeline) }
	s.without(func() int { return len(labels()) }, func(from, to int) *script.Scenario {
		c, dropped := s.changed(), labels()[from:to]
		c.Timeline = slices.DeleteFunc(c.Timeline, func(e script.Entry) bool { return slices.Contains(dropped, e.Activity) })
		return c
	})
}
