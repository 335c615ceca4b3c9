package situation

import (
	"fmt"
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file counts situations, and records why the others are missing.

// Classifier returns the situation that an event completes, or "". It depends on the trace alone.
type Classifier func(*trace.Trace, *trace.Event) string

// RequireLike requires a further situation, with the control of another.
func (d *Tester) RequireLike(what, model string) {
	d.Evidence.Require(what)
	d.controls[what] = d.controls[model]
}

// Saw counts situations that no single message completes.
func (d *Tester) Saw(what string, count int) { d.SawAt(nil, what, count) }

// SawTested counts a situation whose control is [Tested]. noticed is the verdict of the test's check on a wrong answer.
func (d *Tester) SawTested(what string, noticed bool) {
	d.noticed = noticed
	d.Saw(what, 1)
	d.noticed = false
}

// SawAt counts situations, unless a failure has ended the run before they were checked. A required situation counts
// only from the first time that its control fires.
func (d *Tester) SawAt(e *trace.Event, what string, count int) {
	if count <= 0 {
		return
	}
	if d.controls[what] != nil {
		d.Evidence.Require(what).Arose = true
	}
	if d.Over() || d.CutShort() || slices.Contains(d.doubtful, what) {
		return
	}
	if c := d.controls[what]; c != nil && d.Evidence.Count(what) == 0 {
		suppressed := d.SuppressedByFailures()
		d.blind[what] = c(d, e)
		if d.blind[what] != "" && d.SuppressedByFailures() > suppressed {
			d.doubtful = append(d.doubtful, what)
		}
	}
	if d.blind[what] == "" {
		d.Evidence.Saw(what, count)
	}
}

// Tally counts the situations since a mark. It returns how many arose, whether or not their controls fired.
func (d *Tester) Tally(from trace.Mark, classify Classifier) (total int) {
	d.UpdateHabits()
	for _, e := range d.Trace().Events(from) {
		if what := classify(d.Trace(), e); what != "" {
			d.SawAt(e, what, 1)
			total++
		}
	}
	return total
}

// Wanted reports whether one of some situations has not been counted, and may still be.
func (d *Tester) Wanted(whats ...string) bool {
	return !d.Over() && !d.Unsettled() && slices.ContainsFunc(whats, func(what string) bool {
		r := d.Evidence.Require(what)
		return d.Evidence.Count(what) == 0 && !r.Moot && !r.Futile && !slices.Contains(d.doubtful, what)
	})
}

// BeginTrial records that the steps until end is called aim at some situations, for [rule.Evidence.Suspects].
func (d *Tester) BeginTrial(whats ...string) (end func()) {
	skipped := d.Over()
	return func() {
		d.Evidence.EndedInTrial = d.Evidence.EndedInTrial || d.Over() && !skipped
		for _, what := range whats {
			r := d.Evidence.Require(what)
			r.Tried, r.Skipped = r.Tried || !skipped, skipped
		}
	}
}

// Try repeats a trial while one of its situations is wanted. reason says why they are missing if that does not help.
func (d *Tester) Try(trial func(*Tester), reason string, whats ...string) {
	defer d.BeginTrial(whats...)()
	for i := 0; i < driver.Attempts && d.Wanted(whats...); i++ {
		trial(d)
		d.doubtAfterExit(whats)
		if d.Wanted(whats...) {
			d.ExplainMissing()
		}
	}
	d.MissedBecause(reason, whats...)
}

// doubtAfterExit gives up the missing situations of a trial in which a node has exited.
func (d *Tester) doubtAfterExit(whats []string) {
	exit := d.DisabledBy(failure.Halt, failure.FromExit)
	for _, what := range whats {
		if exit != "" && d.Wanted(what) {
			d.doubtful, d.blind[what] = append(d.doubtful, what), "its trial failed with "+exit
		}
	}
}

// MissedBecause records why some situations have not arisen with this seed.
func (d *Tester) MissedBecause(reason string, whats ...string) {
	for _, what := range whats {
		if d.Wanted(what) {
			d.Evidence.Require(what).Reason = reason
			d.Missed(reason)
		}
	}
}

// Cannot records that the subject's habits or the allowed faults rule out some situations for every seed.
func (d *Tester) Cannot(reason string, whats ...string) {
	for _, what := range whats {
		if d.Wanted(what) {
			r := d.Evidence.Require(what)
			r.Reason, r.Futile = reason, true
			d.Missed(reason)
		}
	}
}

// CannotUntil is like [Tester.Cannot], with a change by which the user can bring the situations about.
func (d *Tester) CannotUntil(reason, remedy string, whats ...string) {
	for _, what := range whats {
		if d.Wanted(what) {
			d.Evidence.Require(what).Remedy = remedy
		}
	}
	d.Cannot(reason, whats...)
}

// Moot records that the bugs which some situations reveal can do no harm in this subject. evidence is what the run has
// shown or the user has declared. That something was not seen is no evidence; see [Tester.Cannot].
func (d *Tester) Moot(evidence string, whats ...string) {
	for _, what := range whats {
		if !d.Over() && !d.CutShort() {
			r := d.Evidence.Require(what)
			r.Moot, r.Reason = true, evidence
		}
	}
}

// Waive records that some situations are not required, if the subject waives the guarantee that they test. It reports
// whether the subject does.
func (d *Tester) Waive(guarantee string, whats ...string) bool {
	waived := d.Watch().Capabilities().Waives(guarantee)
	if waived {
		d.Moot("the subject waives "+guarantee, whats...)
	}
	return waived
}

// MayRestart reports whether nodes may be restarted, and otherwise records that for a situation that needs it.
func (d *Tester) MayRestart(what string) bool {
	switch {
	case !d.Subject.Survives(subject.FaultCrash):
		d.Moot("the nodes are declared not to restart", what)
	case !d.Allows(subject.FaultCrash):
		d.Cannot("it needs the fault crash, which is excluded", what)
		d.Evidence.Require(what).Futile = true // also after a failure, which therefore has not needed it
	}
	return d.Allows(subject.FaultCrash)
}

// NeedsWrites records that a situation needs a log that lags, which a subject without writes never has.
func (d *Tester) NeedsWrites(what string) {
	d.CannotUntil("no log lags without writes", capability.AddClient, what)
}

// ExplainMissing finds out whether situations are missing because the cluster cannot replace its leader. If so,
// no further trial is made.
func (d *Tester) ExplainMissing() {
	campaigns := func(e *trace.Event) bool { return e.Campaigns(e.From) && e.Node.Contacted && !e.Node.Won }
	if d.Over() || !d.ReadsMessages() || !d.Evidence.NeedsMoreSeeds() || d.Trace().First(0, campaigns) != nil {
		return
	}
	d.Restart(d.Voters()...)
	if d.Settle() == raftdef.None {
		return
	}
	d.IsolateAll()
	if d.Await(d.Trace().Mark(), d.Timeouts(driver.SilenceTimeouts), campaigns) != nil {
		return
	}
	d.SetUnsettled(true)
	d.Evidence.Reason = "no follower campaigns without a leader (progress/no-campaign)"
	for _, missing := range d.Evidence.Missing() {
		r := d.Evidence.Require(missing.What)
		r.Reason, r.Futile = d.Evidence.Reason, true
	}
}

// LacksSnapshot records that some situations did not arise because the load has led to no snapshot.
func (d *Tester) LacksSnapshot(whats ...string) {
	d.Evidence.NoSnapshot = fmt.Sprintf("no snapshot was sent to a follower that was %d entries behind",
		d.SnapshotWrites())
	d.CannotUntil(d.Evidence.NoSnapshot, probe.SnapshotRemedy(d.Subject.Capabilities()), whats...)
}
