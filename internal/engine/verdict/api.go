package verdict

import (
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
)

const (
	// auditTime, with one election timeout, bounds the final requests of a subject's own workload.
	auditTime = 2 * time.Second
	auditPoll = 50 * time.Millisecond
)

// checkAPI verifies the history of the subject's own workload, also if another failure has ended the run. A run that is
// still going first makes the final requests. checkAPI reports whether the run can continue.
func (r *Run) checkAPI(going bool) bool {
	clients := r.play.API()
	if clients == nil || !r.watch.Judges(script.API) {
		return going
	}
	if going {
		done, end := clients.Audit(), r.Now()+auditTime+r.scenario.Cluster.ElectionTimeout.Max
		for going && !done() && r.Now() < end {
			going = r.playUntil(r.Now() + auditPoll)
		}
	}
	ended := r.watch.Finding()
	if !going && !r.ended && (ended == nil || ended.Kind != observe.Violated) {
		return false // the run was stopped or could not be executed
	}
	r.api = new(clients.Check())
	for _, v := range r.api.Violations {
		f := finding(v.Kind, v.Fields)
		f.Origin, f.At = failure.FromReport, v.Fields.To
		if ended == nil {
			r.watch.Found(f)
		} else if !r.continuation.continues(&f) && r.graver == nil {
			r.graver = &f
		}
	}
	return going && r.watch.Finding() == nil
}

// settleAPI records whether the subject's own workload was checked.
func (r *Run) settleAPI() {
	gap, listed := r.watch.Capabilities().Check(script.API), len(r.scenario.Clients.Activities()) > 0
	if listed && !gap.Open() {
		r.check(script.API).Asked = obligation.Always
	}
	switch {
	case gap.Open():
		if listed {
			r.missClients("api is ignored, because " + gap.Reason)
		}
		return
	case r.api == nil && !listed && r.scenario.Violates() != script.API:
		return
	case r.api == nil:
		r.check(script.API).Miss("its workload did not run", "list activities under clients.api")
	case r.api.Verified == 0 && len(r.api.Violations) == 0:
		missInThisRun(r.check(script.API), "no request was answered", "check client.etcd, or lengthen the scenario")
	default:
		r.show(script.API)
		r.missClients(r.api.Untried...)
		if r.api.Incomplete != "" {
			r.addParts([]string{script.API + ": " + r.api.Incomplete})
		}
	}
}
