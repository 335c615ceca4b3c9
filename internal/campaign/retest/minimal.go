package retest

import (
	"context"
	"fmt"
	"slices"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/shrink"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
)

// This file decides which runs of a minimal file count. Such a file ends at the old build's failure, which may come
// before a correct Raft has a leader or has committed a membership change.

func (e *Example) minimal() bool { return e.File.Scenario.Violates() != "" }

func leaderless(r *scenarios.Result) bool { return !r.ElectionsUnknown && r.Elections == 0 }

// extended returns the regression test of a minimal file, which has the same events and then lets the cluster settle.
// For any other scenario, it returns that and false.
func (t *trial) extended() (scenarios.File, bool) {
	if t.example.minimal() {
		text := script.Format(shrink.Passing(t.file.For(t.o.Run.Subject, 0), t.o.Run.Subject))
		if test, err := parseSaved(t.file.Path, text); err == nil { // otherwise verify reports the error
			return test, true
		}
	}
	return t.file, false
}

// decisive returns the run that counts for the seed of r, which is a run of the trial's file or of its extension.
// Without a leader, only the extension tells a correct Raft from one that cannot elect any. A failure is reported for
// the user's own file, so that it can be replayed.
func (t *trial) decisive(ctx context.Context, r *scenarios.Result, isExtended bool) *scenarios.Result {
	own, longer := r, r
	switch {
	case isExtended && triage.Failed(r):
		own = t.repeat(ctx, t.file, r)
	case !isExtended && r.NotReproduced() && leaderless(r):
		file, _ := t.extended()
		longer = t.repeat(ctx, file, r)
	default:
		return r
	}
	if !triage.Failed(longer) {
		return longer
	}
	for _, late := range violationsOf(longer) {
		if own.NotReproduced() && t.finding.matches(&late) && t.o.Known.Match(triage.SymptomOf(&late)) == nil {
			t.end(fmt.Sprintf("seed %d fails after the end of the file, so raise its duration: %s", r.Seed, late.Line()))
		}
	}
	return own
}

// repeat runs the seed of r with a scenario. It returns r if it is interrupted.
func (t *trial) repeat(ctx context.Context, file scenarios.File, r *scenarios.Result) *scenarios.Result {
	t.execute(ctx, func(again *scenarios.Result) bool {
		r = again
		return true
	}, assess.Test{File: file, Seeds: seedList(r.Seed)})
	return r
}

// onlyRequested reports whether a cluster with a leader was asked for a membership change, and has not completed it.
// The old build has failed on the way, or by completing a change that it should not have.
func onlyRequested(fault scenarios.Fault, r *scenarios.Result) bool {
	isChange := fault.Kind == script.Join{}.Verb() || fault.Kind == script.Remove{}.Verb()
	return isChange && fault.Fired+fault.Refused == 0 && slices.Contains(r.Requested, fault.Kind) && !leaderless(r)
}

// unfinishedChanges lists the kinds of change that were only requested, up to the run's failure if it has one.
func unfinishedChanges(r *scenarios.Result) (kinds []string) {
	for _, fault := range r.Faults {
		if onlyRequested(fault, r) {
			kinds = append(kinds, fault.Kind)
		}
	}
	return kinds
}

// noteEarlyEnd adds a caveat for everything that a run of a minimal file has not reached.
func (t *trial) noteEarlyEnd(r *scenarios.Result) {
	if !t.example.minimal() {
		return
	}
	const remedy = "; if the failure needed that, retest its original scenario"
	continues := len(r.Rules) > 0 || r.Interruption != nil || r.AuditAt > 0 // these tests follow the duration
	ledLate := r.Measurements.FirstLeader-r.Measurements.ReadyAt > t.file.Scenario.Duration
	if leaderless(r) || (!continues && ledLate) {
		t.result.Caveats = lists.AppendNew(t.result.Caveats, "some runs end before a leader is elected"+remedy)
	}
	for _, kind := range unfinishedChanges(r) {
		t.result.Caveats = lists.AppendNew(t.result.Caveats, "some runs end before their "+kind+" completes"+remedy)
	}
}
