package shrink

import (
	"time"

	"raftsim/internal/model/script"
)

// reduceBriefly is the default search for subjects whose runs take seconds. It tries each change once and with one
// seed, starting with those that make later runs cheaper. It makes no attempt to free the failure from its seed,
// because the threads of a real server are scheduled by that seed whatever the scenario says.
func (s *shrinker) reduceBriefly() {
	s.cutOff()
	s.dropActivities()
	s.dropKnobs()
	s.bind()
	s.dropLabelled()
	s.dropEntries()
	s.dropAwaits()
	s.findCauses()
	s.dropNodes()
	s.cutOff()
	s.closeGaps()
	s.simplify()
	s.roundAll()
	// A rule's test usually fails with every seed. A retest that knows so needs a ninth of the runs.
	if len(s.result.Rules) > 0 {
		s.anySeed()
	}
}

// closeGaps makes one attempt to shorten each long gap to twice the election timeout.
func (s *shrinker) closeGaps() {
	keep := roundUp(2*s.now.Scenario.Cluster.ElectionTimeout.Max, 100*time.Millisecond)
	for i := 0; i < len(s.points()); i++ {
		points := append([]time.Duration{0}, s.points()...)
		if gap := points[i+1] - points[i]; gap > keep*3/2 {
			s.try(s.advanced(points[i+1], gap-keep))
		}
	}
}

// roundAll rounds all times at once.
func (s *shrinker) roundAll() {
	for _, unit := range []time.Duration{100 * time.Millisecond, time.Millisecond} {
		c := s.moved(func(t time.Duration) time.Duration { return t.Round(unit) })
		c.Duration = roundUp(c.Duration, unit)
		if string(script.Format(c)) == string(s.now.Source) || s.try(c) {
			return
		}
	}
}
