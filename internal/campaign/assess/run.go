package assess

import (
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
)

// This file assesses a single run.

// MissedTest returns the case, rule or interruption that has not taken place in a run, or nil. A failure is the outcome
// of a rule or an interruption, but a case is over before the audit that may fail.
func MissedTest(run *scenarios.Result) *obligation.Obligation {
	passed := run.Verdict == scenarios.Pass && run.Property == ""
	for i := range run.Obligations {
		o := &run.Obligations[i]
		provoked := o.Kind == obligation.Rule || o.Kind == obligation.Activity
		if o.IsGap() && (o.Kind == obligation.Case || passed && provoked) {
			return o
		}
	}
	return nil
}

// failStopped makes a run inconclusive that a test's options or script have stopped. The checks at its end, such as
// those of progress and of the history, have not been made.
func failStopped(run *scenarios.Result) {
	var names []string
	for i := range run.Obligations {
		if o := &run.Obligations[i]; o.State == obligation.NotShown && max(o.Asked, o.Need) != obligation.Optional {
			names = lists.AppendNew(names, o.Title(""))
		}
	}
	kind, unchecked := failure.CannotCheck, strings.Join(lists.AppendNew(names, script.Progress), ", ")
	run.Fields = failure.Fields{
		Reason: unchecked,
		Text:   "the run was stopped before it had checked " + unchecked + " (shorten its duration instead)",
	}
	run.ID, run.Verdict, run.Property, run.Code = kind.Check+"/"+kind.Code, scenarios.Inconclusive, kind.Check, kind.Code
	run.Detail, run.At = run.Fields.Expand(kind.Detail), run.Virtual
}

// DecideRun returns the outcome of a replay. The user may stop one to look at it, which is no failure.
func DecideRun(r *scenarios.Result, more ...obligation.Obligation) obligation.Decision {
	var account triage.Account
	account.Add(r)
	runs := triage.Runs(map[scenarios.Verdict]uint64{r.Verdict: 1})
	if r.Verdict == scenarios.Stopped {
		runs = obligation.Runs{Passed: 1}
	}
	if m := MissedTest(r); m != nil && r.Verdict == scenarios.Pass {
		more = append(more, obligation.Demand(obligation.Case, verdict.CheckName(m), m.Reason, m.Remedy))
	}
	return obligation.Decide(runs, append(account.Plan(), more...))
}
