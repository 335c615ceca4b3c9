package verdict

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
)

// This file handles the expectations whose times count from an await. When the await completes, they become ordinary
// ones. They add no event to the simulation, so up to the duration the run is the same without them.

// relative is one round of such an expectation.
type relative struct {
	script.After
	id obligation.ID
	// start is when the await completed. absolute is nil until then.
	start    time.Duration
	absolute script.Want
}

func (x *expectations) after(want script.After) {
	r := x.r
	if _, measures := want.Want.(script.Timing); measures {
		r.play.KeepLeaderships()
	}
	var rounds []*relative
	for _, round := range want.Rounds(r.scenario.Timeline) {
		rounds = append(rounds, &relative{After: round, id: x.current})
	}
	x.awaiting = append(x.awaiting, rounds...)
	x.at(r.scenario.Duration, func() {
		x.awaiting = nil
		if !slices.ContainsFunc(rounds, func(e *relative) bool { return e.absolute != nil }) {
			r.lacksEvidence(PropertyOf(want), "the await "+want.Await+" did not complete")
		}
	})
}

// nextInstant returns the time up to which the run may advance before [expectations.startRelative] is due.
func (x *expectations) nextInstant() time.Duration {
	step := longestStep
	if x.r.external() { // external processes add events at any time
		step = time.Millisecond
	}
	now := x.r.now()
	if next, ok := x.r.play.World.Next(); ok {
		return min(max(next, now), now+step)
	}
	return now + step
}

// startRelative schedules the checks of the expectations whose awaits have completed at this instant. It runs at every
// instant, so it must not visit the pending rounds unless an await has completed.
func (x *expectations) startRelative() {
	names := x.r.play.TakeCompleted()
	if len(names) == 0 || len(x.awaiting) == 0 {
		return
	}
	due := func(e *relative) bool { return slices.Contains(names, e.Await) }
	now, end := x.r.now(), x.r.scenario.Duration
	for _, e := range x.awaiting {
		if !due(e) {
			continue
		}
		want, last := e.From(now, end)
		e.start, e.absolute = now, want
		x.started, x.lastRelative = append(x.started, e), max(x.lastRelative, last)
		x.current, x.round = e.id, e
		x.add(want)
	}
	x.current, x.round = noObligation, nil
	x.awaiting = slices.DeleteFunc(x.awaiting, due)
	slices.SortStableFunc(x.timed, func(a, b judgement) int { return cmp.Compare(a.at, b.at) })
}

// absoluteWants returns the expectations that apply to the run so far, with times that count from its start.
func (r *Run) absoluteWants() (wants []script.Want) {
	for i := range r.scenario.Expect {
		e := &r.scenario.Expect[i]
		if _, isRelative := e.Want.(script.After); !isRelative && r.applies(e) {
			wants = append(wants, e.Want)
		}
	}
	for _, round := range r.expect.started {
		wants = append(wants, round.absolute)
	}
	return wants
}
