package explain

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/report"
	"raftsim/sim"
)

// Odds estimates when a violation became inevitable. The run is branched at several points and continued with new
// randomness, and the failing continuations are counted.
type Odds struct {
	// Futures is the number of continuations per branch point.
	Futures int
	// Chances are in the order of their events.
	Chances []Chance
	// Certain is the first event after which every continuation fails, or 0 if all fail from the start.
	Certain uint64
	// Decisive is the event with the largest rise in failures, or 0 if there is none. Before and After count the
	// failures when branching just before and after it, and What describes it.
	Decisive      uint64
	Before, After int
	What          string
}

// Chance counts the failing continuations that branch after an event.
type Chance = report.Chance

// Parallel calls do for every number below n, in any order or all at once.
type Parallel func(n int, do func(i int))

const (
	// evenly is how many moments are asked about along the whole run, beside those that halving comes to.
	evenly = 12
	// grace is how much longer than the run itself futures may take to fail, in election timeouts: with other draws it may come a little later.
	grace = 3
	// maxSplits bounds the search for the largest rise, which would visit every event of a steady slope.
	maxSplits = 40
)

// Odds finds when the violation became inevitable, by running continuations from about 30 branch points. told is called
// before each point. The result does not depend on parallel, and is included in later reports. It is nil if there was
// no violation.
func (p *Replay) Odds(futures int, parallel Parallel, told func()) *Odds {
	if !p.Violated() || p.result.Property == verdict.ExpectedViolation {
		return nil
	}
	end := p.lastCause()
	o := &Odds{Futures: futures, Chances: []Chance{{Event: end, Failed: futures}}}
	known := map[uint64]int{end: futures}
	ask := func(event uint64) int {
		failed, ok := known[event]
		if !ok {
			told()
			failed = p.failing(event, futures, parallel)
			known[event] = failed
			o.Chances = append(o.Chances, Chance{Event: event, Failed: failed})
		}
		return failed
	}
	// All futures from high on fail, and not all from low on.
	low, high := uint64(0), end
	if ask(0) == futures {
		high = 0
	}
	for low+1 < high {
		if middle := low + (high-low)/2; ask(middle) == futures {
			high = middle
		} else {
			low = middle
		}
	}
	o.Certain = high
	for k := range uint64(evenly) {
		ask(end * k / evenly)
	}
	if high > 0 {
		o.Decisive = largestRise(slices.Sorted(maps.Keys(known)), ask)
		o.Before, o.After = ask(o.Decisive-1), ask(o.Decisive)
		o.What = p.recording().Sentence(max(0, p.recording().Place(o.Decisive)))
	}
	slices.SortFunc(o.Chances, func(a, b Chance) int { return cmp.Compare(a.Event, b.Event) })
	p.odds = o
	return o
}

// largestRise returns the event after which the failures rise most. points holds two or more events in order. An
// interval rises at least as much as any event in it, so the one that rises most is split until it is a single event.
func largestRise(points []uint64, failures func(event uint64) int) uint64 {
	for splits := 0; ; splits++ {
		rise := func(i int) int { return failures(points[i]) - failures(points[i-1]) }
		best := 1
		for i := 2; i < len(points); i++ {
			if rise(i) > rise(best) {
				best = i
			}
		}
		low, high := points[best-1], points[best]
		if low+1 == high {
			return high
		}
		points = slices.Insert(points, best, low+(high-low)/2)
		if splits >= maxSplits {
			points = points[best-1 : best+2]
		}
	}
}

// lastCause is the event by which the violation had happened.
func (p *Replay) lastCause() uint64 {
	if p.result.Event != 0 {
		return p.result.Event
	}
	if ops := p.contradicting(); len(ops) > 0 {
		last := time.Duration(0)
		for i := range ops {
			last = max(last, ops[i].Return)
		}
		return p.eventAt(last)
	}
	return p.result.Events
}

// failing is how many futures fail that part from the run after an event.
func (p *Replay) failing(event uint64, futures int, parallel Parallel) (n int) {
	failed := make([]bool, futures)
	parallel(futures, func(i int) { failed[i] = p.fails(event, uint64(i)+1) })
	for _, f := range failed {
		if f {
			n++
		}
	}
	return n
}

// fails plays one future.
func (p *Replay) fails(event, number uint64) bool {
	o := p.o
	if p.result.Event != 0 { // else it is judged at the end, and has to come to that
		o.StopAt = p.result.At + grace*p.timeout
	}
	parted := false
	part := func(w *sim.World) {
		if !parted {
			parted = true
			w.Redraw(number)
		}
	}
	if event == 0 {
		start := o.Start
		o.Start = func(w *sim.World) {
			if start != nil {
				start(w)
			}
			part(w)
		}
	}
	o.Each = func(r *verdict.Run, e *sim.Event) {
		if uint64(e.ID) > event {
			part(r.World())
		}
	}
	r := p.run(o)
	return r.Property != "" && r.Property != verdict.ExpectedViolation && r.Verdict != verdict.Inconclusive
}

// String summarizes the result in a sentence.
func (o *Odds) String() string {
	if o.Certain == 0 {
		return fmt.Sprintf("the failure does not depend on chance: all %d reruns from the start fail", o.Futures)
	}
	return fmt.Sprintf("the odds rise most at event %d: %d of %d reruns fail when branching before it, and %d after "+
		"it. Event %[1]d: %[5]s", o.Decisive, o.Before, o.Futures, o.After, o.What)
}
