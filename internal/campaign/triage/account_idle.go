package triage

import (
	"fmt"
	"slices"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// This file describes the entries of a user's timeline that had no effect in the runs that did not pass. Such an entry
// may be why an expectation was missed.

func (a *Account) addIdle(r *scenarios.Result, plan obligation.Plan) {
	// The failure itself accounts for these reasons.
	symptoms := []string{timeline.NotComeTo, timeline.Unacknowledged, noeffect.Unanswered}
	idle := slices.DeleteFunc(slices.Clone(plan), func(o obligation.Obligation) bool {
		if o.Remedy == timeline.CutShort && r.Fields.Expected == "" {
			return true // being late can explain only a missed expectation
		}
		return o.Kind != obligation.Effect || o.Line == 0 || !o.IsGap() || slices.Contains(symptoms, o.Reason)
	})
	for i := range idle {
		if o := &idle[i]; o.Reason == timeline.Unchanged || o.Reason == timeline.Unpromoted {
			o.Remedy = "" // more time does not help if a bug has stopped the change
		}
	}
	if len(idle) > 0 {
		a.Idle.Add(idle, r.Seed, true)
	}
}

// IdleGaps is [Account.StepGaps] for the runs that did not pass, with the same rules for hiding a gap.
func (a *Account) IdleGaps() Gaps {
	failed := Account{Tally: a.Idle}
	failed.Passed = a.Runs - a.Passed
	gaps := failed.StepGaps(nil)
	for i := range gaps {
		gaps[i].Failed, gaps[i].Action = true, ""
		if a.Passed > 0 || gaps[i].Missed < gaps[i].Runs {
			gaps[i].Brief.What = gaps[i].Name + gaps[i].inFailedRuns()
		}
	}
	return gaps
}

func (g Gap) inFailedRuns() string {
	return fmt.Sprintf(" in %d of %s that did not pass", g.Missed, phrase.Count(g.Runs, "run"))
}
