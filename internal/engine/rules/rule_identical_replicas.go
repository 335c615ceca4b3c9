package rules

import (
	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/situation"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/raft/raftdef"
)

const (
	replicasCompared = "comparison(s) of all replicas"
	restartsCompared = "comparison(s) of restarted replicas"
)

var _ = situation.Define(190, compareReplicas, rule.Rule{
	Name: rule.IdenticalReplicas, Title: "replicas hold the same data", Area: rule.StateMachine, Section: "§2",
	Nodes: 3, Needs: rule.Writes, Later: true, WrongReads: true,
	About:      "Each node leads in turn, and every key is read from it, before and after all nodes restart.",
	Statements: []string{failure.RuleDeterministic, failure.RuleRecoverState},
	Symptoms:   append(stateMachineSymptoms(), "promises/entry-skipped", "promises/applied-index-ahead"),
},
	situation.Requires(situation.Tested(failure.AppliedStateDiffers), replicasCompared),
	situation.Requires(situation.Tested(failure.RecoveredStateDiffers), restartsCompared),
)

func stateMachineSymptoms() []string {
	return []string{"replicas-identical", "linearizability", "no-panic", "progress"}
}

func compareReplicas(d *situation.Tester) {
	r := newReplicas(d)
	if r == nil || !r.Populate() || !r.Edit() {
		return
	}
	if len(r.Compare(raftdef.None)) == len(d.Voters()) {
		d.SawTested(replicasCompared, r.Notices(probe.LostChangedKeys))
	}
	if d.MayRestart(restartsCompared) && len(r.RestartAll(d.Others()[0], restartedFromFiles)) == len(d.Voters()) {
		d.SawTested(restartsCompared, r.Notices(probe.LostRecentKeys))
	}
	r.CheckProgress()
}

func restartedFromFiles(raftdef.NodeID) string { return "restarted from its files" }

// newReplicas returns nil, and records the reason, if the nodes' data cannot be seen.
func newReplicas(d *situation.Tester) *probe.Replicas {
	if caps := d.Watch().Capabilities(); d.Clients() == nil || !caps.HasAny(capability.Reads|capability.Digests) {
		d.Evidence.Required = nil
		d.Evidence.Checkable, d.Evidence.Remedy = false, "add a read to the client, or set digest in the server file"
		d.Missed("the client cannot read, and there is no digest")
		return nil
	}
	return probe.NewReplicas(d.Driver)
}
