package provoke

import (
	"slices"

	"raftsim/internal/model/capability"
	"raftsim/raft"
)

// This file counts situations, and records why the others are missing.

// attempts is how often a trial is run if its situation depends on a race between timers.
const attempts = 3

// classifier returns the situation that an event completes, or "". It depends on the trace alone.
type classifier func(*trace, *event) string

func habitsOf(d *driver) habits {
	return habits{
		voters: len(d.voters()), timeout: d.cluster.ElectionTimeout, heartbeat: d.cluster.Heartbeat,
		preVotes: d.preVotes(), checkQuorum: d.cluster.CheckQuorum,
		reportsCommit: d.watch.Capabilities().Has(capability.Indexes),
	}
}

// tally counts the situations since a mark, and returns their number.
func tally(d *driver, from mark, classify classifier) (total int) {
	d.trace.habits = habitsOf(d)
	for _, e := range d.trace.events[from:] {
		if what := classify(d.trace, e); what != "" {
			d.saw(what, 1)
			total++
		}
	}
	return total
}

// wanted reports whether one of some situations has not been counted, and may still be.
func wanted(d *driver, whats ...string) bool {
	return !d.over && !d.unsettled && slices.ContainsFunc(whats, func(what string) bool {
		r := d.evidence.Require(what)
		return d.evidence.Count(what) == 0 && !r.Moot && !r.Futile
	})
}

// try repeats a trial while one of its situations is wanted. reason says why they are missing if that does not help.
func try(d *driver, trial func(*driver), reason string, whats ...string) {
	for _, what := range whats {
		r := d.evidence.Require(what)
		r.Tried, r.Skipped = r.Tried || !d.over, d.over
	}
	for i := 0; i < attempts && wanted(d, whats...); i++ {
		trial(d)
		if wanted(d, whats...) {
			explainMissing(d)
		}
	}
	for _, what := range whats {
		if wanted(d, what) {
			d.evidence.Require(what).Reason = reason
			d.missed(reason)
		}
	}
}

// cannot records that the subject's habits or the allowed faults rule out some situations for every seed.
func cannot(d *driver, reason string, whats ...string) {
	for _, what := range whats {
		if wanted(d, what) {
			r := d.evidence.Require(what)
			r.Reason, r.Futile = reason, true
			d.missed(reason)
		}
	}
}

// moot records that the bugs which some situations reveal can do no harm in this subject.
func moot(d *driver, whats ...string) {
	for _, what := range whats {
		d.evidence.Require(what).Moot = true
	}
}

// explainMissing finds out whether situations are missing because the cluster cannot replace its leader. If so,
// no further trial is made.
func explainMissing(d *driver) {
	campaigns := func(e *event) bool { return e.campaigns(e.From) && e.node.contacted && !e.node.won }
	if d.over || !d.readsMessages() || !d.evidence.NeedsMoreSeeds() || d.trace.first(0, campaigns) != nil {
		return
	}
	d.restart(d.voters()...)
	if d.settle() == raft.None {
		return
	}
	d.isolateAll()
	if d.await(d.trace.mark(), d.timeouts(failoverTimeouts), campaigns) != nil {
		return
	}
	d.unsettled = true
	d.evidence.Reason = "no follower campaigns without a leader (progress/no-campaign)"
	for _, missing := range d.evidence.Missing() {
		r := d.evidence.Require(missing.What)
		r.Reason, r.Futile = d.evidence.Reason, true
	}
}
