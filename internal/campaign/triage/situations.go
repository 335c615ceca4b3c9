package triage

import (
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// SnapshotSent is the situation of a run in which a node sent a snapshot. A subject's threshold decides it, not the
// scenario, so the same faults need not bring it about in another build.
const SnapshotSent = "snapshot(s) sent"

// FinalReads is the situation of a wrong history in a run that has read all written keys at its end. A lost write may
// show in those reads alone.
const FinalReads = "final read(s) of every written key"

// MissedFinalReads reports whether a run has left some of its final reads unanswered or unchecked.
func MissedFinalReads(r *scenarios.Result) bool {
	return r.Obligations.Has(func(o obligation.Obligation) bool { return o.Detail == verdict.FinalReads && o.IsGap() })
}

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
	if r.Property == script.Linearizability && verdict.BeganFinalReads(r) && !MissedFinalReads(r) {
		situations = append(situations, FinalReads)
	}
	return situations
}
