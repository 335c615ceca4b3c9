package verdict

import (
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/noeffect"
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

// coverAPI adds the coverage of the subject's own workload to a result.
func (r *Run) coverAPI(res *Result) {
	gap := r.watch.Capabilities().Check(script.API)
	switch {
	case gap.Open():
		if len(r.scenario.Clients.Activities()) > 0 {
			res.omit(noeffect.Note{Topic: noeffect.Clients, Reason: "api is ignored, because " + gap.Reason})
		}
		return
	case r.api == nil:
		gap = capability.Gap{Reason: "its workload did not run", Remedy: "list activities under clients.api"}
	case r.api.Verified == 0 && len(r.api.Violations) == 0:
		gap = capability.Gap{Reason: "no request was answered", Remedy: "check client.etcd, or lengthen the scenario"}
	}
	expected := r.scenario.Violates() == script.API || len(r.scenario.Clients.Activities()) > 0
	res.Checked = slices.DeleteFunc(res.Checked, func(name string) bool { return name == script.API })
	if !gap.Open() {
		res.Checked = append(res.Checked, script.API)
		res.Exemptions = slices.Concat(res.Exemptions, r.api.Exemptions)
		res.omit(noeffect.About(noeffect.Clients, r.api.Untried...)...)
	} else if expected || r.api != nil {
		res.Unchecked = append(res.Unchecked, Unchecked{script.API, gap.Reason, gap.Remedy, expected})
	}
}
