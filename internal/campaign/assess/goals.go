package assess

import (
	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// This file settles the expectations with `seeds`, which all runs of a scenario meet or miss together.

// CountGoals makes the rows count those expectations in the runs that are added from now on.
func (a *Assessment) CountGoals(under *subject.Subject) {
	for _, r := range a.Rows {
		r.goals = r.File.Shares(under)
	}
}

// Goals returns the row's goals with one outcome. It returns none until all runs have ended, because the verdict on a
// part of the seeds would depend on when the command stopped.
func (r *Row) Goals(outcome scenarios.GoalOutcome) (goals []*scenarios.Goal) {
	if r.Runs == 0 || r.cutShort() {
		return nil
	}
	for i := range r.goals {
		if r.goals[i].Outcome() == outcome {
			goals = append(goals, &r.goals[i])
		}
	}
	return goals
}

// MetGoals describes each goal that the row has met.
func (r *Row) MetGoals() (lines []string) {
	for _, g := range r.Goals(scenarios.GoalMet) {
		lines = append(lines, triage.CitedGoal(g, "")+": "+triage.GoalCount(g))
	}
	return lines
}

// UndecidedGoals returns a demand for each goal that too few runs have examined.
func (r *Row) UndecidedGoals() (plan obligation.Plan) {
	for _, g := range r.Goals(scenarios.GoalUndecided) {
		plan.Add(obligation.Demand(obligation.Goal, triage.CitedGoal(g, ""), triage.GoalCount(g), triage.GoalRemedy(g)))
	}
	return plan
}

// needsGoals reports whether an undecided goal makes the row inconclusive. It is only a gap if the user has asked for
// fewer seeds than the file has.
func (r *Row) needsGoals() bool {
	return len(r.goals) > 0 && (r.chosen || r.Runs >= r.File.Scenario.Seeds.Len())
}

// goalGaps lists the undecided goals that do not make the row inconclusive.
func (r *Row) goalGaps() (gaps triage.Gaps) {
	if r.needsGoals() {
		return nil
	}
	for _, g := range r.Goals(scenarios.GoalUndecided) {
		gaps = append(gaps, triage.NewGap(triage.StepGap, g.String(), triage.GoalCount(g), triage.GoalRemedy(g)))
	}
	return gaps
}

// Shortfall is a failure of all runs of a scenario together: an unreached `sometimes` state, or a missed goal.
type Shortfall struct {
	File scenarios.File
	// Kind is [obligation.Sometimes] or [obligation.Goal], and Name the state or the goal.
	Kind obligation.Kind
	Name string
	// Line describes the failure.
	Line string
	// Seeds are those that have missed a goal together, and Example is a run that has missed it. Both are nil for a
	// state.
	Seeds   script.Seeds
	Example *scenarios.Result
}

// Shortfalls returns the row's shortfalls.
func (r *Row) Shortfalls() (all []Shortfall) {
	for _, u := range r.Unreached() {
		all = append(all, Shortfall{File: u.File, Kind: obligation.Sometimes, Name: u.State, Line: triage.Unreached(u)})
	}
	for _, g := range r.Goals(scenarios.GoalMissed) {
		all = append(all, Shortfall{
			File: g.File, Kind: obligation.Goal, Name: g.String(), Seeds: r.Seeds, Example: triage.MissedRun(g),
			Line: triage.CitedGoal(g, "expected ") + ", but " + triage.GoalCount(g),
		})
	}
	return all
}

// Shortfalls returns those of all rows.
func (a *Assessment) Shortfalls() (all []Shortfall) {
	for _, r := range a.Rows {
		all = append(all, r.Shortfalls()...)
	}
	return all
}
