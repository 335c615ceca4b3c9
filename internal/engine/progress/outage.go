package progress

import (
	"fmt"
	"time"

	"raftsim/internal/fault"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/shape"
)

// outage describes the requests that the scenario's clients did not get served at the end, or returns "". never
// reports that no request of their kind has ever succeeded. If the logs show that the cluster commits, it is excused
// for requests that a fault accounts for or that were not overdue yet.
func (env *Env) outage() (symptom string, never bool) {
	o, unserved := env.Play.Workload().Unserved()
	if o.Never {
		return fmt.Sprintf("no %s succeeded", o.Op), true
	}
	end, stalled := env.Scenario.Duration, env.Play.Meter().Stalled(env.now())
	if (unserved || stalled > 0) && env.Watch.Capabilities().Has(capability.Logs) {
		calm, timeout := env.calmSince(), env.Scenario.Clients.Timeout
		unserved = unserved && (o.Latest >= calm || end-calm > timeout)
		if min(stalled, end-calm) <= timeout {
			stalled = 0
		}
	}
	switch {
	case stalled > 0 && env.Scenario.Clients.Mix.Get < 1_000_000:
		return fmt.Sprintf("no write has succeeded since %v", end-stalled), false
	case unserved:
		return fmt.Sprintf("no %s has succeeded since %v", o.Op, o.First), false
	}
	return "", false
}

// calmSince returns when a fault of the scenario or of its Go code last started or ended. A disruptive trait of the odd
// node lasts until the end. A slow one is no fault here, because Raft guarantees progress despite it.
func (env *Env) calmSince() (last time.Duration) {
	for _, f := range env.Play.World.Faults().All() {
		if f.Origin == fault.Shape && shape.Named(f.Kind).Has(shape.Disruptive) {
			return env.Scenario.Duration
		}
		// Only the progress check ends a fault after the duration, unless the scenario has planned that end.
		if (f.Origin == fault.Timeline || f.Origin == fault.Code) && f.Start.At <= env.Scenario.Duration {
			last = max(last, f.Start.At)
			if f.Bounded || f.End.At < env.Scenario.Duration {
				last = max(last, f.End.At)
			}
		}
	}
	return last
}

// onlyOverdue reports whether the measured outage at the end of the run began without a fault in effect. If a new
// client is served then, the last requests were merely lost.
func (q *Quorum) onlyOverdue() bool {
	if !q.Overdue() || q.Scenario.Duration-q.Play.Meter().Stalled(q.now()) < q.calmSince() {
		return false
	}
	q.SelectRunning()
	return q.ClientObstacle() == ""
}
