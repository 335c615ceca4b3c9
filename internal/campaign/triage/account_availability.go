package triage

import (
	"cmp"
	"fmt"

	"raftsim/internal/engine/availability"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/scenarios"
)

// An outage at the end of one in so many passing runs makes a pass incomplete.
const openOutages = 4

// addAvailability records a run's measurement. Its outage counts only if the plan has it as a gap of a pass.
func (a *Account) addAvailability(r *scenarios.Result, plan obligation.Plan) {
	if verdict.Availability(r) == nil {
		return
	}
	s := *verdict.Availability(r)
	if gap := plan.Find(obligation.Effect, noeffect.WorkingCluster); r.Verdict != scenarios.Pass || gap == nil ||
		!gap.IsGap() {
		s.Outage = availability.Outage{}
	}
	a.Availability.Merge(&s)
}

// NotWorking says why the cluster did not work, or returns "". It did not if every passing run had an unexpected
// outage, or if enough of them have ended in one.
func (a *Account) NotWorking() string {
	if c := a.outageCount(); c != nil && (c.Missed == a.Passed || a.Availability.Outage.Open*openOutages >= a.Passed) {
		return c.Reason
	}
	return ""
}

// OutageSeed returns the seed that [Account.NotWorking] describes. There must be one.
func (a *Account) OutageSeed() uint64 { return a.outageCount().Seed }

func (a *Account) outageCount() *obligation.Count {
	for i := range a.Counts {
		if c := &a.Counts[i]; c.Kind == obligation.Effect && c.Name == noeffect.WorkingCluster && c.Missed > 0 {
			return c
		}
	}
	return nil
}

// outageStep returns the step for a cluster that did not work with a seed. remedy is that of this seed alone.
func (a *Account) outageStep(remedy string, seed uint64) string {
	if a.Availability.Outage.Runs == 0 { // an earlier release has saved the account
		return cmp.Or(remedy, ReplayStep(seed))
	}
	return fmt.Sprintf("%s; if not, replay seed %d", a.Availability.Outage.Remedy(a.Passed), seed)
}
