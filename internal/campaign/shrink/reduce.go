package shrink

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// without takes away as much as it can of n things, in ever smaller parts, the last first (delta debugging: Zeller and Hildebrandt,
// "Simplifying and isolating failure-inducing input", 2002). count says how many there are now, drop makes a scenario without
// those from..to.
func (s *shrinker) without(count func() int, drop func(from, to int) *script.Scenario) {
	for part := max(count()/2, 1); ; part /= 2 {
		for end := count(); end > 0 && !s.spent(); {
			from := max(end-part, 0)
			if c := drop(from, end); c != nil {
				s.try(c)
			}
			end = min(from, count())
		}
		if part <= 1 {
			return
		}
	}
}

// dropEntries takes entries out of the timeline, and nodes out of those that are left.
func (s *shrinker) dropEntries() {
	before := s.spare
	s.spare = s.others
	s.without(func() int { return len(s.now.Scenario.Timeline) }, func(from, to int) *script.Scenario {
		c := s.changed()
		c.Timeline = slices.Delete(c.Timeline, from, to)
		return c
	})
	s.spare = before
	for i := 0; i < len(s.now.Scenario.Timeline); i++ {
		s.dropPicked(i)
	}
}

// How many seeds more an entry is tried to do without, and how many where more than [mostEntries] are left.
const (
	fewOthers  = 2
	manyOthers = 30
)

// searchWider tries more seeds for each removal if many entries are left. A failure that takes luck, such as which bit
// of a log is corrupted, is lost with nearly every change, and returns with another seed. So does a narrowly missed
// expectation, whose faults may not get harsher. Half of the remaining budget is kept for the later passes.
func (s *shrinker) searchWider() {
	few := mostEntries
	if s.missesExpectation() {
		few = 1
	}
	if len(s.now.Scenario.Timeline) <= few || s.spent() {
		return
	}
	whole := s.o
	s.o.Runs, s.o.Events = (s.runs+whole.Runs)/2, (s.events+whole.Events)/2
	clear(s.tried)
	s.others = manyOthers
	s.whileBetter(s.cutOff, s.dropEntries, s.simplify, s.dropNodes)
	s.others = fewOthers
	s.o.Runs, s.o.Events = whole.Runs, whole.Events
}

// dropPicked takes nodes out of what one entry is for.
func (s *shrinker) dropPicked(i int) {
	entry := func() *script.Entry { return &s.now.Scenario.Timeline[i] }
	change := func(edit func(*script.Entry)) {
		c := s.changed()
		edit(&c.Timeline[i])
		s.try(c)
	}
	for k := len(nodesOf(entry().Action)) - 1; k >= 0; k-- {
		if ids := nodesOf(entry().Action); len(ids) > 1 && k < len(ids) {
			fewer := nodes(slices.Delete(ids, k, k+1))
			change(func(e *script.Entry) { e.Action = script.WithTarget(e.Action, fewer) })
		}
	}
	if !script.GoesWithOn(entry().Action) {
		s.dropEnds(i)
		return
	}
	on := func() []raftdef.NodeID { ids, _ := named(entry().On); return ids }
	for k := len(on()) - 1; k >= 0; k-- {
		if ids := on(); len(ids) > 1 && k < len(ids) {
			change(func(e *script.Entry) { e.On = nodes(slices.Delete(slices.Clone(ids), k, k+1)) })
		}
	}
}

// dropEnds takes nodes out of the ends of a cut or hold, if the entry is one.
func (s *shrinker) dropEnds(i int) {
	ends := func() (ids [2][]raftdef.NodeID) {
		from, to, _ := script.EndsOf(s.now.Scenario.Timeline[i].Action)
		ids[0], _ = named(from)
		ids[1], _ = named(to)
		return ids
	}
	for end := range 2 {
		for k := len(ends()[end]) - 1; k >= 0; k-- {
			ids := ends()
			if len(ids[end]) < 2 || len(ids[1-end]) == 0 || k >= len(ids[end]) {
				continue
			}
			ids[end] = slices.Delete(slices.Clone(ids[end]), k, k+1)
			c := s.changed()
			e := &c.Timeline[i]
			e.Action = script.WithEnds(e.Action, nodes(ids[0]), nodes(ids[1]))
			s.try(c)
		}
	}
}

// cutOff ends the scenario where the failure shows, and takes away what starts only then.
func (s *shrinker) cutOff() {
	at := inFile(&s.result, s.result.At)
	if s.late() {
		s.halveDuration()
		return
	}
	unit := 100 * time.Millisecond
	if at < unit {
		unit = 10 * time.Millisecond
	}
	if end := max(roundUp(at, unit), unit); end < s.now.Scenario.Duration {
		s.try(endingAt(s.now.Scenario, end))
	}
	if s.want.property == script.TimingHolds {
		s.halveDuration() // the outage may have ended long before the window in which it is measured
	}
}

// halveDuration ends the scenario earlier as long as that can be done.
func (s *shrinker) halveDuration() {
	for d := s.now.Scenario.Duration; d > 20*time.Millisecond && !s.spent(); {
		next := roundUp(d/2, 10*time.Millisecond)
		if next >= d || !s.try(endingAt(s.now.Scenario, next)) {
			return
		}
		d = next
	}
}

// endingAt returns a copy of a scenario that is cut off at an earlier end.
func endingAt(sc *script.Scenario, end time.Duration) *script.Scenario {
	c := clone(sc)
	c.Duration = end
	c.Timeline = c.Timeline[:0]
	for _, e := range sc.Timeline {
		if e.Trigger.Kind != script.When && e.Trigger.From >= end {
			continue
		}
		if e.Trigger.Kind == script.During {
			e.Trigger.To = min(e.Trigger.To, end)
		}
		if b, ok := e.Action.(script.Burst); ok && e.Trigger.Kind == script.At && b.Within > end-e.Trigger.From {
			b.Within = end - e.Trigger.From
			e.Action = b
		}
		c.Timeline = append(c.Timeline, e)
	}
	c.Expect = c.Expect[:0]
	for _, e := range sc.Expect {
		p := script.PeriodOf(e.Want)
		switch e.Want.(type) {
		case script.LeaderElected, script.Members:
			p.By.At = min(p.By.At, end)
		case script.Counts:
			if p.To > end && !limitsFromAbove(e.Want) {
				continue
			}
		}
		p.To = min(p.To, end)
		e.Want = script.WithPeriod(e.Want, p)
		c.Expect = append(c.Expect, e)
	}
	return c
}

func roundUp(t, unit time.Duration) time.Duration { return (t + unit - 1) / unit * unit }
