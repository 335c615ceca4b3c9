package shrink

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// longRun is the number of events from which the other passes would spend much of the budget on runs of full length.
const longRun = 100_000

// cutDown makes a long run short. It looks for a period that fails by itself, and else for a failure that remains
// without the quiet time between the entries, as one does that needs an early fault and a late one.
func (s *shrinker) cutDown() {
	if s.result.Events < longRun {
		return
	}
	warmUp := roundUp(4*s.now.Scenario.Cluster.ElectionTimeout.Max, time.Second)
	if !s.keepPeriod(warmUp) {
		s.skipQuietTime(warmUp)
	}
}

// failureEnd returns the time after which nothing can have caused a failure. A single outage is checked only later. A
// total, such as the time without a leader, may need a period after its longest one.
func failureEnd(r *scenarios.Result) time.Duration {
	if r.Property == script.TimingHolds && (r.Code == failure.Downtime.Code || r.Code == failure.Failover.Code) {
		return cmp.Or(r.Fields.To, r.At)
	}
	return r.At
}

// keepPeriod tries the shortest periods first, from the failure backwards, and reports whether it has kept one. All
// periods of one length together cost at most two runs.
func (s *shrinker) keepPeriod(warmUp time.Duration) bool {
	duration := s.now.Scenario.Duration
	for length := max(duration/64, 4*warmUp).Round(time.Second); length <= duration/2; length *= 4 {
		last := min(roundUp(failureEnd(&s.result)+length/4, time.Second), duration)
		for end := last; end > 0 && !s.spent(); end -= length / 2 {
			if s.try(startingAt(endingAt(s.now.Scenario, end), max(end-length, warmUp), warmUp)) {
				return true
			}
		}
	}
	return false
}

// startingAt edits a scenario so that a later time follows its warm-up. The settings at 0s stay.
func startingAt(c *script.Scenario, start, warmUp time.Duration) *script.Scenario {
	if start == warmUp {
		return c
	}
	c.Timeline = slices.DeleteFunc(c.Timeline, func(e script.Entry) bool {
		return e.Trigger.From > 0 && max(e.Trigger.From, e.Trigger.To) < start
	})
	c.Expect = slices.DeleteFunc(c.Expect, func(e script.Expectation) bool {
		p := script.PeriodOf(e.Want)
		return p.To > 0 && (p.To <= start || p.To <= p.From)
	})
	return skipping(c, periods{{warmUp, start}})
}

// skipQuietTime shortens all periods at once in which no entry starts or has its window.
func (s *shrinker) skipQuietTime(shortest time.Duration) {
	sc := s.now.Scenario
	for keep := shortest; keep < sc.Duration; keep *= 4 {
		var quiet periods
		var busyUntil time.Duration
		skipUntil := func(t time.Duration) {
			if t > busyUntil+keep {
				quiet.add(busyUntil+keep, t)
			}
		}
		for _, e := range sc.Timeline {
			skipUntil(e.Trigger.From)
			busyUntil = max(busyUntil, e.Trigger.From, e.Trigger.To)
		}
		skipUntil(sc.Duration)
		if quiet.within(0, sc.Duration) < sc.Duration/2 || s.try(skipping(clone(sc), quiet)) {
			return
		}
	}
}

// skipping edits a scenario so that it lacks some periods.
func skipping(c *script.Scenario, skipped periods) *script.Scenario {
	move := func(t time.Duration) time.Duration { return t - skipped.within(0, t) }
	c.Duration = move(c.Duration)
	for i := range c.Timeline {
		t := &c.Timeline[i].Trigger
		t.From = move(t.From)
		t.To = move(t.To)
	}
	for i := range c.Expect {
		c.Expect[i].Want = movedWant(c.Expect[i].Want, move)
	}
	return c
}
