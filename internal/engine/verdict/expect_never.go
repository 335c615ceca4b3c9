package verdict

import (
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
)

// never fails at the event that reaches a forbidden state. It ends with the duration, because later checks crash and
// isolate nodes themselves.
func (x *expectations) never(want script.Never) {
	for _, state := range script.States() {
		if slices.Contains(want.States, state.Name) {
			x.forbid(state)
		}
	}
	x.at(x.r.scenario.Duration, x.met)
	x.requireActivity(script.CountsHold, 0, 0)
}

func (x *expectations) forbid(state script.State) {
	r, open := x.r, true
	check := x.bind(func() {
		if open && r.watch.States().Has(state.Name) {
			open = false
			r.miss(failure.ForbiddenState, failure.Fields{Reason: state.Name, Text: state.Meaning})
		}
	})
	observe.OnState(r.watch, check)
	x.at(r.now(), check) // a workload's set-up precedes the expectations
	x.at(r.scenario.Duration, func() {
		// Not seeing a state shows its absence only if the subject would have revealed it.
		if gap := r.watch.Capabilities().State(state.Name); open && gap.Open() {
			r.cannotCheck(script.CountsHold, gap)
		}
		open = false
	})
}
