package verdict

import (
	"slices"
	"time"

	"raftsim/internal/engine/ledger"
	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/phrase"
)

// This file checks a branch whose added entry reaches beyond the scenario's duration. The tests and checks there go on,
// but most of them assume that no fault occurs except their own, so their findings no longer count.

// ignores implements [ledger.Policy].Ignore. The checks of node state and of messages, linearizability and crashes
// hold under any fault. The other findings may be the effect of the added one.
func (r *Run) ignores(f *observe.Finding) bool {
	if r.opts.ignore != nil {
		return r.opts.ignore(f)
	}
	assumesNoFault := f.Origin == failure.FromOutcome || f.Origin == failure.FromTimer || f.Origin == failure.FromReport
	holdsAnyway := f.Property == script.Linearizability || f.Property == script.NoPanic
	if !r.play.Overrun() || !assumesNoFault || holdsAnyway {
		return false
	}
	r.dropped = lists.AppendNew(r.dropped, f.Property+"/"+f.Code)
	return true
}

// abandonTest is deferred by a test. The test relies on the nodes that it has prepared, and panics if an added entry
// has removed one of them. The run then continues with the remaining checks.
func (r *Run) abandonTest() {
	if r.play.Overrun() && recover() != nil {
		r.watch.Note("the test cannot continue after the added entry")
	}
}

// Dropped reports whether a branch has had a failure that does not count, because its added entry may be the cause.
func Dropped(r *Result, check, code string) bool {
	return r.Obligations.Find(obligation.Effect, check+"/"+code) != nil
}

// hasLateEntry reports whether an added entry ends after the duration.
func (r *Run) hasLateEntry() bool {
	return slices.ContainsFunc(r.scenario.Timeline, func(e script.Entry) bool { return e.Late })
}

// settleLateEntries withdraws the outcomes of the dropped checks, and keeps the run from passing.
func (r *Run) settleLateEntries() {
	const reason = "that assumes no fault after the scenario's duration, and the branch has added one"
	demand := obligation.Obligation{Key: obligation.Key{Kind: obligation.Part}, Need: obligation.Always, Reason: reason}
	if !r.play.Overrun() {
		if r.hasLateEntry() && r.phase == complete {
			demand.Name, demand.Reason = "the added entry", "the run ended before it was due; move it earlier"
			r.plan.Add(demand)
		}
		return
	}
	var names []string
	for i := range r.plan {
		o := &r.plan[i]
		switch o.Kind {
		case obligation.Check, obligation.Expectation, obligation.Rule, obligation.Activity, obligation.Probe:
			if holdsUnderFaults(o.Name) {
				continue
			}
			if o.Kind != obligation.Probe || o.Name == AuditCheck {
				names = lists.AppendNew(names, CheckName(o))
			}
			o.State, o.Reason, o.Remedy = obligation.NotApplicable, reason, ""
		}
	}
	demand.Name = phrase.And(names)
	r.plan.Add(demand)
	for _, id := range r.dropped {
		r.effect(id, "").Miss("it occurred, but the added entry may be the cause", "")
	}
}

// holdsUnderFaults reports whether an obligation's check needs no assumption about the faults.
func holdsUnderFaults(name string) bool {
	others := []string{script.Linearizability, script.NoPanic, SafetyCheck, MessagesCheck}
	return (ledger.NeedsState(name) && name != script.Promises) || slices.Contains(others, name)
}

// TimelineNow returns the present as a time of the scenario's text. It reports false before `start: ready`.
func TimelineNow(r *Run) (time.Duration, bool) { return r.now() - r.postponed, !r.awaitsReady }
