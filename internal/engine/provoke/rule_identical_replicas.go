package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/raft"
)

const (
	replicasCompared = "comparison(s) of all replicas"
	restartsCompared = "comparison(s) of restarted replicas"
)

var _ = define(190, compareReplicas, rule.Rule{
	Name: rule.IdenticalReplicas, Title: "replicas hold the same data", Area: rule.StateMachine, Section: "§2",
	Nodes: 3, Needs: rule.Writes, Later: true,
	About:      "Each node leads in turn, and every key is read from it, before and after all nodes restart.",
	Statements: []string{failure.RuleDeterministic, failure.RuleRecoverState},
	Symptoms:   stateMachineSymptoms(),
},
	requires(tested(failure.AppliedStateDiffers), replicasCompared),
	requires(tested(failure.RecoveredStateDiffers), restartsCompared),
)

func stateMachineSymptoms() []string {
	return []string{"replicas-identical", "linearizability", "no-panic", "progress"}
}

func compareReplicas(d *driver) {
	r := newReplicas(d)
	if r == nil || !r.populate() || !r.write(slices.Concat(r.edits(), r.repeatable)...) {
		return
	}
	if len(r.compare(raft.None)) == len(d.voters()) {
		sawTested(d, replicasCompared, r.notices(r.changed, lostValue))
	}
	if mayRestart(d, restartsCompared) && len(r.restartAll(d.others()[0], restartedFromFiles)) == len(d.voters()) {
		sawTested(d, restartsCompared, r.notices(r.recent, lostValue))
	}
	r.checkProgress()
}

func restartedFromFiles(raft.NodeID) string { return "restarted from its files" }
