package provoke

import (
	"fmt"
	"slices"

	"raftsim/internal/model/capability"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// This file counts situations, and records why the others are missing.

// classifier returns the situation that an event completes, or "". It depends on the trace alone.
type classifier func(*trace, *event) string

// requireLike requires a further situation, with the control of another.
func (d *tester) requireLike(what, model string) {
	d.evidence.Require(what)
	d.controls[what] = d.controls[model]
}

// saw counts situations that no single message completes.
func (d *tester) saw(what string, count int) { d.sawAt(nil, what, count) }

// sawTested counts a situation whose control is [tested]. noticed is the verdict of the test's check on a wrong answer.
func (d *tester) sawTested(what string, noticed bool) {
	d.noticed = noticed
	d.saw(what, 1)
	d.noticed = false
}

// sawAt counts situations, unless a failure has ended the run before they were checked. A required situation counts
// only from the first time that its control fires.
func (d *tester) sawAt(e *event, what string, count int) {
	if count <= 0 {
		return
	}
	if d.controls[what] != nil {
		d.evidence.Require(what).Arose = true
	}
	if d.Over() || d.CutShort() {
		return
	}
	if c := d.controls[what]; c != nil && d.evidence.Count(what) == 0 {
		d.blind[what] = c(d, e)
	}
	if d.blind[what] == "" {
		d.evidence.Saw(what, count)
	}
}

// tally counts the situations since a mark. It returns how many arose, whether or not their controls fired.
func (d *tester) tally(from mark, classify classifier) (total int) {
	d.updateHabits()
	for _, e := range d.Trace().Events(from) {
		if what := classify(d.Trace(), e); what != "" {
			d.sawAt(e, what, 1)
			total++
		}
	}
	return total
}

// wanted reports whether one of some situations has not been counted, and may still be.
func (d *tester) wanted(whats ...string) bool {
	return !d.Over() && !d.Unsettled() && slices.ContainsFunc(whats, func(what string) bool {
		r := d.evidence.Require(what)
		return d.evidence.Count(what) == 0 && !r.Moot && !r.Futile
	})
}

// beginTrial records that the steps until end is called aim at some situations, for [rule.Evidence.Suspects].
func (d *tester) beginTrial(whats ...string) (end func()) {
	skipped := d.Over()
	return func() {
		d.evidence.EndedInTrial = d.evidence.EndedInTrial || d.Over() && !skipped
		for _, what := range whats {
			r := d.evidence.Require(what)
			r.Tried, r.Skipped = r.Tried || !skipped, skipped
		}
	}
}

// try repeats a trial while one of its situations is wanted. reason says why they are missing if that does not help.
func (d *tester) try(trial func(*tester), reason string, whats ...string) {
	defer d.beginTrial(whats...)()
	for i := 0; i < attempts && d.wanted(whats...); i++ {
		trial(d)
		if d.wanted(whats...) {
			d.explainMissing()
		}
	}
	d.missedBecause(reason, whats...)
}

// missedBecause records why some situations have not arisen with this seed.
func (d *tester) missedBecause(reason string, whats ...string) {
	for _, what := range whats {
		if d.wanted(what) {
			d.evidence.Require(what).Reason = reason
			d.missed(reason)
		}
	}
}

// cannot records that the subject's habits or the allowed faults rule out some situations for every seed.
func (d *tester) cannot(reason string, whats ...string) {
	for _, what := range whats {
		if d.wanted(what) {
			r := d.evidence.Require(what)
			r.Reason, r.Futile = reason, true
			d.missed(reason)
		}
	}
}

// cannotUntil is like [tester.cannot], with a change by which the user can bring the situations about.
func (d *tester) cannotUntil(reason, remedy string, whats ...string) {
	for _, what := range whats {
		if d.wanted(what) {
			d.evidence.Require(what).Remedy = remedy
		}
	}
	d.cannot(reason, whats...)
}

// moot records that the bugs which some situations reveal can do no harm in this subject. evidence is what the run has
// shown or the user has declared. That something was not seen is no evidence; see [tester.cannot].
func (d *tester) moot(evidence string, whats ...string) {
	for _, what := range whats {
		if !d.Over() && !d.CutShort() {
			r := d.evidence.Require(what)
			r.Moot, r.Reason = true, evidence
		}
	}
}

// mayRestart reports whether nodes may be restarted, and otherwise records that for a situation that needs it.
func (d *tester) mayRestart(what string) bool {
	switch {
	case !d.Subject.Survives(subject.FaultCrash):
		d.moot("the nodes are declared not to restart", what)
	case !d.allows(subject.FaultCrash):
		d.cannot("it needs the fault crash, which is excluded", what)
	}
	return d.allows(subject.FaultCrash)
}

// needsWrites records that a situation needs a log that lags, which a subject without writes never has.
func (d *tester) needsWrites(what string) {
	d.cannotUntil("no log lags without writes", capability.AddClient, what)
}

// explainMissing finds out whether situations are missing because the cluster cannot replace its leader. If so,
// no further trial is made.
func (d *tester) explainMissing() {
	campaigns := func(e *event) bool { return e.campaigns(e.From) && e.node.contacted && !e.node.won }
	if d.Over() || !d.readsMessages() || !d.evidence.NeedsMoreSeeds() || d.Trace().first(0, campaigns) != nil {
		return
	}
	d.restart(d.voters()...)
	if d.settle() == raft.None {
		return
	}
	d.isolateAll()
	if d.await(d.Trace().mark(), d.timeouts(silenceTimeouts), campaigns) != nil {
		return
	}
	d.SetUnsettled(true)
	d.evidence.Reason = "no follower campaigns without a leader (progress/no-campaign)"
	for _, missing := range d.evidence.Missing() {
		r := d.evidence.Require(missing.What)
		r.Reason, r.Futile = d.evidence.Reason, true
	}
}

// lacksSnapshot records that some situations did not arise because the load has led to no snapshot.
func (d *tester) lacksSnapshot(whats ...string) {
	d.evidence.NoSnapshot = fmt.Sprintf("no snapshot was sent to a follower that was %d entries behind",
		d.snapshotWrites())
	d.cannotUntil(d.evidence.NoSnapshot, snapshotRemedy(), whats...)
}
