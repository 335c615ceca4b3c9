package verdict

import (
	"cmp"

	"raftsim/internal/model/obligation"
)

// settleSteps asks that some run carries out each step of the user's file. It follows the effects, which have the
// reasons.
//
// A file with `violates` passes only by that failure, which ends its timeline. A kept test may await an event that only
// the fixed bug brings about.
func (r *Run) settleSteps() {
	sc := r.scenario
	byRaftsim := r.opts.shipped.BuiltIn || sc.Generator() != "" || sc.IsKeptTest()
	if byRaftsim || sc.Violates() != "" {
		return
	}
	for i := range sc.Timeline {
		if sc.Timeline[i].Round > 0 { // a repeat may outlast the run
			continue
		}
		effect := r.plan[i]
		step := obligation.Obligation{
			Key: obligation.Key{Kind: obligation.Step, Name: effect.Name, Line: effect.Line}, Asked: obligation.Once,
		}
		switch uncommitted := r.play.Uncommitted(i); {
		case r.play.CarriedOut(i), uncommitted && r.expect.membership:
			step.Show()
		case uncommitted:
			step.Miss(effect.Reason, "give it more time with a healthy quorum, or expect the members that it leaves")
		default:
			step.Miss(effect.Reason, cmp.Or(effect.Remedy, "bring that about, or remove the step"))
		}
		r.plan.Add(step)
	}
}
