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

// mediumRun is the number of events from which [shrinker.startAtLastEntry] saves more than it costs.
const mediumRun = 10_000

// luckyRuns bounds the cost of that pass, in runs of full length. So does an eighth of the budget.
const luckyRuns = 25

// cutDown looks for a short period of a long run that fails by itself. It tries the shortest periods first, from the
// failure backwards. All periods of one length together cost at most four runs.
func (s *shrinker) cutDown() {
	duration := s.now.Scenario.Duration
	warmUp := roundUp(4*s.now.Scenario.Cluster.ElectionTimeout.Max, time.Second)
	if s.result.Events < mediumRun || s.startAtLastEntry(warmUp) || s.result.Events < longRun {
		return
	}
	for length := max(duration/64, 4*warmUp).Round(time.Second); length <= duration/2; length *= 4 {
		last := min(roundUp(inFile(&s.result, failureEnd(&s.result))+length/4, time.Second), duration)
		for end := last; end > 0 && !s.spent(); end -= length / 2 {
			for _, keepLasting := range []bool{false, true} {
				if s.try(startingAt(endingAt(s.now.Scenario, end), max(end-length, warmUp), warmUp, keepLasting)) {
					return
				}
			}
		}
	}
}

// startAtLastEntry tries only the time from the last entry to the failure, and reports whether that fails too. A cut
// changes the later draws, and a split vote, for example, rarely recurs with the same seed. So this period gets many
// seeds, which are cheap because it is short.
func (s *shrinker) startAtLastEntry(warmUp time.Duration) bool {
	sc, start := s.now.Scenario, warmUp
	failedAt := inFile(&s.result, failureEnd(&s.result))
	end := failedAt
	for _, e := range sc.Timeline {
		t := e.Trigger
		if t.From > failedAt {
			continue
		}
		start = max(start, t.From)
		// A fault that has ended before the expectation was checked would be harsher if it lasted to the end.
		if over := max(t.To, t.From+t.For); s.missesExpectation() && over < inFile(&s.result, s.result.At) {
			end = max(end, over+1)
		}
	}
	end = min(roundUp(end, time.Second), sc.Duration)
	length := warmUp + end - start
	if start == warmUp || start > end || length > sc.Duration/4 {
		return false
	}
	alone := startingAt(endingAt(sc, end), start, warmUp, false)
	withLasting := startingAt(endingAt(sc, end), start, warmUp, true)
	if len(withLasting.Timeline) > len(alone.Timeline) && s.try(withLasting) { // one run may save all those seeds
		return true
	}
	defer func(before int) { s.spare = before }(s.spare)
	runs := time.Duration(min(luckyRuns, s.o.Events/8/s.result.Events))
	s.spare = min(int(runs*sc.Duration/length), int(s.o.Runs/20))
	return s.try(alone)
}

// failureEnd returns the time after which nothing can have caused a failure. A single outage is checked only later. A
// total, such as the time without a leader, may need a period after its longest one.
func failureEnd(r *scenarios.Result) time.Duration {
	if r.Property == script.TimingHolds && (r.Code == failure.Downtime.Code || r.Code == failure.Failover.Code) {
		return cmp.Or(r.Fields.To, r.At)
	}
	return r.At
}

// startingAt edits a scenario so that a later time follows its warm-up. The settings at 0s stay. With keepLasting, so
// do the earlier entries without an end, such as the crash of a node that never returns.
func startingAt(c *script.Scenario, start, warmUp time.Duration, keepLasting bool) *script.Scenario {
	if start == warmUp {
		return c
	}
	c.Timeline = slices.DeleteFunc(c.Timeline, func(e script.Entry) bool {
		stays := e.Trigger.From == 0 || (keepLasting && e.Trigger.To == 0)
		return !stays && max(e.Trigger.From, e.Trigger.To) < start
	})
	c.Expect = slices.DeleteFunc(c.Expect, func(e script.Expectation) bool {
		p := script.PeriodOf(e.Want)
		return p.To > 0 && (p.To <= start || p.To <= p.From)
	})
	move := func(t time.Duration) time.Duration { return t - periods{{warmUp, start}}.within(0, t) }
	c.Duration = move(c.Duration)
	for i := range c.Timeline {
		t := &c.Timeline[i].Trigger
		t.From = move(t.From)
		t.To = move(t.To)
	}
	for i := range c.Expect {
		want := c.Expect[i].Want
		moved := movedWant(want, move)
		if limitsFromAbove(want) {
			p := script.PeriodOf(moved)
			p.To = move(script.PeriodOf(want).To)
			moved = script.WithPeriod(moved, p)
		}
		c.Expect[i].Want = moved
	}
	return c
}

// limitsFromAbove reports whether an expectation has only counts that a shorter window makes easier to meet.
func limitsFromAbove(want script.Want) bool {
	counts, ok := want.(script.Counts)
	return ok && !slices.ContainsFunc(counts.Comparisons, func(c script.Comparison) bool {
		never := c.Op == script.Equal && c.Value == 0
		return !never && c.Op != script.Less && c.Op != script.LessEqual
	})
}
