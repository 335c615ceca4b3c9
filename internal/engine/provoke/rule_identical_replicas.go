package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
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

func compareReplicas(d *tester) {
	r := newReplicas(d)
	if r == nil || !r.populate() || !r.edit() {
		return
	}
	if len(r.compare(raft.None)) == len(d.voters()) {
		d.sawTested(replicasCompared, r.Notices(lostChangedKeys))
	}
	if d.mayRestart(restartsCompared) && len(r.restartAll(d.others()[0], restartedFromFiles)) == len(d.voters()) {
		d.sawTested(restartsCompared, r.Notices(lostRecentKeys))
	}
	r.checkProgress()
}

func restartedFromFiles(raft.NodeID) string { return "restarted from its files" }

// newReplicas returns nil, and records the reason, if the nodes' data cannot be seen.
func newReplicas(d *tester) *replicas {
	if caps := d.Watch().Capabilities(); d.Clients() == nil || !caps.HasAny(capability.Reads|capability.Digests) {
		d.evidence.Required = nil
		d.evidence.Checkable, d.evidence.Remedy = false, "add a read to the client, or set digest in the server file"
		d.missed("the client cannot read, and there is no digest")
		return nil
	}
	return newData(d.driver)
}
