package retest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/variant"
	"raftsim/raft"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

func TestWaiverOfAFailure(t *testing.T) {
	const clause = "promises/transfer-not-aborted"
	declared := capability.Set{Variant: &raftdef.Variant{Waive: []string{clause}}}
	require.Equal(t, clause, savedFailure(t, clause, failover).waiver(declared))
	require.Equal(t, clause, savedFailure(t, "promises", failover).waiver(declared))
	require.Empty(t, savedFailure(t, "promises/election-late", failover).waiver(declared))
	for id, name := range map[string]string{
		"monotonic/commit-decreased":     "monotonic",
		"election-safety/two-leaders":    "election-safety",
		"promises/election-late":         capability.PromiseTimers,
		"progress/successor-lags":        capability.PromiseTransfer,
		"progress/removed-leader-leads":  capability.PromiseRemovedLeader,
		"progress/minority-keeps-leader": capability.PromiseCheckQuorum,
	} {
		f := savedFailure(t, id, failover)
		require.Equal(t, name, f.waiver(capability.Set{Waived: []string{name}}))
		require.Empty(t, f.waiver(capability.Set{Waived: []string{capability.PromisePreVote}}), id)
	}
}

func TestWaivedFailureIsNotGone(t *testing.T) {
	missedBy := func(name string) *Finding {
		builtIn, err := scenarios.Load(name)
		require.NoError(t, err)
		missed := builtIn.Run(1, scenarios.Options{})
		require.Equal(t, scenarios.Violation, missed.Verdict)
		return &Finding{
			Check: missed.Property, Code: missed.Code, Rate: Rate{10, 10},
			Examples: []Example{{File: builtIn, Seeds: []uint64{1}}},
		}
	}
	const clause = "promises/transfer-not-aborted"
	require.Equal(t, Gone, Run(t.Context(), savedFailure(t, clause, failover), Options{}).Outcome)

	t.Cleanup(func() { variant.SetBuiltIn(raft.Variant()) })
	waived := map[string]*Finding{
		clause:                  savedFailure(t, clause, failover),
		"expect/leader-failure": missedBy("leader-failure@clients.rate=1/s"),
		variant.Budgets:         missedBy("mit-3a-initial-election@cluster.heartbeat=100ms"),
	}
	for name, f := range waived {
		declared := raft.Variant()
		declared.Name, declared.Waive = "trial", []string{name}
		variant.SetBuiltIn(declared)
		r := Run(t.Context(), f, Options{})
		require.Equal(t, Inconclusive, r.Outcome, name)
		require.Contains(t, r.Reason, "waive", name)
	}
}
