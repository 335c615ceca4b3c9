package triage

import "raftsim/scenarios"

// SnapshotSent is the situation of a run in which a node sent a snapshot. A subject's threshold decides it, not the
// scenario, so the same faults need not bring it about in another build.
const SnapshotSent = "snapshot(s) sent"

// Situations lists the situations that a run's failure may depend on, for a later retest. It is nil if the run has no
// failure, and empty if the failure came before any situation.
func Situations(r *scenarios.Result) []string {
	if !Failed(r) {
		return nil
	}
	situations := []string{}
	for i := range r.Rules {
		situations = append(situations, r.Rules[i].Suspects()...)
	}
	if len(r.Rules) == 0 && r.SnapshotsSent > 0 {
		situations = append(situations, SnapshotSent)
	}
	return situations
}
