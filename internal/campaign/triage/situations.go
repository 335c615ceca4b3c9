package triage

import (
	"path"
	"slices"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/model/signature"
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
// failure, and empty if the failure came before any situation, or needs none.
func Situations(r *scenarios.Result) []string {
	if !Failed(r) {
		return nil
	}
	rules := r.Rules
	if isInService(r) {
		rules = slices.DeleteFunc(slices.Clone(rules), aimsAtRaft)
	}
	situations := []string{}
	for i := range rules {
		situations = append(situations, rules[i].Suspects()...)
	}
	if len(rules) == 0 && r.SnapshotsSent > 0 {
		situations = append(situations, SnapshotSent)
	}
	if r.Property == script.Linearizability && verdict.BeganFinalReads(r) && !MissedFinalReads(r) {
		situations = append(situations, FinalReads)
	}
	return situations
}

// isInService reports whether a failure lies in the code on top of a Raft, by its kind or the site of its panic.
// That code sees no message of the Raft, and the Raft may never allow the situation that was being tried.
func isInService(r *scenarios.Result) bool {
	kind := failure.Lookup(r.Property, r.Code)
	if kind != nil && (kind.About&failure.Service != 0 || kind == failure.RetryRepeated) {
		return true
	}
	service := verdict.ServiceOf(r)
	site := signature.InnermostFile(r.Stack)
	return service != nil && site != "" && slices.Contains(service.Packages, path.Dir(site))
}

// aimsAtRaft reports whether a rule's situations are meant for the Raft alone, and not for a service or its clients.
func aimsAtRaft(e rule.Evidence) bool {
	tested := rule.Named(e.Rule)
	return tested != nil && tested.Area != rule.Clients && tested.Area != rule.StateMachine
}
