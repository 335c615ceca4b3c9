package assess

import (
	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// This file says why a result without a failure is incomplete instead of a pass.

// DidNotWork is that reason if [triage.Account.NotWorking] has one.
const DidNotWork = "the cluster did not work"

// Incomplete returns the reason for the rows so far, or "".
func (a *Assessment) Incomplete() string {
	if why := a.Undecided(); why != "" {
		return why
	}
	if a.NotWorking() != "" {
		return DidNotWork
	}
	var untested []string
	for _, area := range a.UntestedAreas() {
		untested = append(untested, TopicOf(area))
	}
	if untested != nil {
		return "no test of " + phrase.And(untested)
	}
	return ""
}

// Undecided is [triage.Account.Undecided] for the rows so far.
func (a *Assessment) Undecided() string {
	for _, row := range a.Rows {
		if why := row.Account.Undecided(); why != "" {
			return why + " in " + row.Name
		}
	}
	return ""
}

// Incomplete is like [Assessment.Incomplete], and adds the reasons of a default run.
func (r *Runner) Incomplete() string {
	why := r.Assessment.Incomplete()
	switch {
	case why != DidNotWork && r.Undecided() == "" && r.Default && r.UncheckedReads() != nil:
		return NoReads
	case why == "" && r.CountRules().TooFew():
		return TooFewRules
	}
	return why
}

const completeResult = "a complete result"

// Strictly turns a pass into an inconclusive outcome if strict is set and there is a reason why it is incomplete.
func Strictly(d obligation.Decision, strict bool, why string) obligation.Decision {
	if !strict || why == "" || d.Outcome != obligation.Pass {
		return d
	}
	demand := obligation.Demand(obligation.Command, completeResult, "a strict result must be complete, but "+why, "")
	return obligation.Decide(obligation.Runs{Passed: 1}, obligation.Plan{demand})
}

// OnlyStrict reports whether an outcome would be a pass without [Strictly].
func OnlyStrict(d obligation.Decision) bool {
	return len(d.Unmet) == 1 && d.Unmet[0].Name == completeResult
}

// IncompleteRun returns the reason why the pass of a single run is incomplete, or "".
func IncompleteRun(r *scenarios.Result) string {
	if gap := r.Obligations.Find(obligation.Effect, noeffect.WorkingCluster); gap != nil && gap.IsGap() {
		return DidNotWork
	}
	var a triage.Account
	a.Add(r)
	return a.Undecided()
}
