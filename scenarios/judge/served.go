package judge

import (
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/raft/kv"
	"raftsim/scenarios/script"
)

// A history without completed operations is linearizable, so a program that rejects every request would pass. For
// subjects without sessions, which may show nothing but their replies, each kind of operation must be seen to work.

// unserved reports whether such a subject was asked for an operation of this kind and never performed one.
func (r *Run) unserved(op kv.Op) bool {
	if s := r.opts.Subject; s == nil || !s.Plain {
		return false
	}
	asked := slices.DeleteFunc(r.play.History().Operations(), func(o checker.Operation) bool { return o.Op != op })
	return len(asked) > 0 && !slices.ContainsFunc(asked, func(o checker.Operation) bool {
		return !o.Unknown && (op != kv.CAS || o.Result.Swapped)
	})
}

// serviceSymptom returns a reason to doubt that such a subject serves clients, or "".
func (r *Run) serviceSymptom() string {
	for _, op := range []kv.Op{kv.Put, kv.Get, kv.CAS} {
		if r.unserved(op) {
			return fmt.Sprintf("no %v succeeded", op)
		}
	}
	since, waiting := r.watch.Unserved()
	if s := r.opts.Subject; s != nil && s.Plain && r.watch.Hidden() && waiting {
		return fmt.Sprintf("no write has succeeded since %v", since)
	}
	return ""
}

// checkServed must be the last check, because it continues the run. Faults or a short run can explain an unserved
// operation, so the run only fails if a new client is not served either after the whole cluster has been healed.
func (r *Run) checkServed() {
	symptom := r.serviceSymptom()
	if symptom == "" || r.watch.Finding() != nil || r.expect.liveness != nil { // the liveness check has its own probe
		return
	}
	l := &liveness{r: r, in: make([]bool, len(r.watch.Nodes())+1)}
	for _, v := range r.watch.Members.Configuration.Voters {
		if r.watch.Node(v.ID).Keeps(v) {
			l.core = append(l.core, v.ID)
			l.in[v.ID] = true
		}
	}
	if l.room() < 1 || !l.suffices() {
		r.cannotTell(script.Progress, symptom+", and the scenario leaves no working quorum")
		return
	}
	l.heal()
	probe := newProbe(l)
	within := r.startup() + l.bound(&script.Liveness{})
	end := max(r.Now(), r.play.World.HeldUp(l.core)) + within
	for t := r.Now(); t <= end; t += max(r.scenario.Cluster.Heartbeat, time.Millisecond) {
		if !r.playUntil(t) || probe.done {
			return
		}
	}
	r.watch.Violated(script.Progress, fmt.Sprintf(
		"%s, and a new client was not served within %v of healing all faults: %s",
		symptom, within, probe.waits()))
}
