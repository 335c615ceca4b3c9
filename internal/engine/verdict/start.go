package verdict

import (
	"fmt"
	"time"

	"raftsim/internal/engine/progress"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/obligation"
)

// This file starts the timeline of a scenario that waits for its cluster.

// patience returns the time within which the check of progress expects an undisturbed cluster to serve.
func (r *Run) patience() time.Duration {
	return r.startup() + progress.Rounds*r.progress.Round(nil, r.scenario.Network.Latency.Max)
}

// runWhile runs up to the first instant at which a condition does not hold. It returns false if the run is over.
func (r *Run) runWhile(condition func() bool) bool {
	for condition() {
		if !r.playUntil(r.expect.nextInstant()) {
			return false
		}
	}
	return true
}

// awaitReady implements `start: ready`. If the cluster never serves, the scenario runs all the same, so that the check
// of progress can tell a bug from impossible settings. It returns false if the run is over.
func (r *Run) awaitReady() bool {
	if !r.awaitsReady {
		return true
	}
	cluster := r.opts.Subject.Capabilities().Cluster
	limit := cluster.FormedBy(r.scenario.Cluster.Nodes) + r.patience()
	if !r.runWhile(func() bool { return !r.serves() && r.now() < limit }) {
		return false
	}
	if !r.serves() {
		o := r.effect("start: ready", "")
		o.Asked = obligation.Always
		o.Miss(fmt.Sprintf("the cluster did not serve within %v", limit), "check its settings, or remove start")
	}
	r.beginTimeline()
	return true
}

// serves reports whether a client has had an answer, and the cluster has a leader, as far as the run can show either.
func (r *Run) serves() bool {
	meter, clients := r.play.Meter(), &r.scenario.Clients
	led, _ := meter.Led()
	if clients.Count > 0 && clients.Every > 0 && r.watch.Capabilities().Has(capability.Writes) {
		return meter.FirstServed() > 0 && (led || r.watch.Hidden())
	}
	return led && r.play.Ready()
}

// beginTimeline schedules the timeline, the expectations and the script's steps, after a wait for the cluster.
func (r *Run) beginTimeline() {
	r.postponed = r.play.BeginFaults()
	r.expect.init(r)
	if !r.awaitsReady {
		return
	}
	r.awaitsReady = false
	r.readyAt = r.postponed
	for _, schedule := range r.callbacks.untilReady {
		schedule()
	}
}
