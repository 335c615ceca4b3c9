package library

import (
	"raftsim/internal/failure"
	"raftsim/internal/wire/record"
)

// etcd lists no bugs. Those that have been written up depend on options and on the nodes' configurations, which the
// messages do not show, and an application's own mistakes look the same.
var etcd = Library{
	Name: "etcd's raft", protocol: record.Etcd,
	modules: []string{"go.etcd.io/raft/v3", "go.etcd.io/etcd/raft/v3", "go.etcd.io/etcd"},
	advice: []advice{
		{
			[]string{failure.RuleDurable, failure.RuleSyncFirst, failure.RulePersistent, failure.RulePersistVote},
			"write and sync the HardState, Entries and Snapshot of a Ready before sending its Messages, and load all " +
				"three into the Storage before RestartNode",
		},
		{
			[]string{failure.RuleRestore, failure.RuleRecoverState},
			"create a snapshot at the index that the state machine has applied, let Ready.Snapshot replace the whole " +
				"state, and after a restart apply every entry after the snapshot: Config.Applied is its index, " +
				"not HardState.Commit",
		},
		{
			[]string{failure.RuleSameCommands, failure.RuleDeterministic},
			"apply each of Ready.CommittedEntries once and in order, without reading the clock or random numbers",
		},
		{
			[]string{failure.RuleConfirmRead, failure.RuleCommitBeforeRead, failure.RuleApplyBeforeRead, Unexplained},
			"call ReadIndex, and serve the read once the index of its ReadState is applied. ReadOnlyLeaseBased can " +
				"serve stale reads",
		},
		{
			[]string{failure.RuleAnswerCommitted, Unexplained},
			"Propose returns before the commit and may drop the proposal, so answer a client only when its own entry " +
				"arrives in Ready.CommittedEntries",
		},
		{
			[]string{failure.RuleRemovedLeader},
			"a leader steps down after its own removal only with Config.StepDownOnRemoval",
		},
		{
			[]string{failure.RuleRetryOnce},
			"a proposal that has timed out may still arrive in Ready.CommittedEntries, so a second Propose can apply " +
				"it twice",
		},
	},
}
