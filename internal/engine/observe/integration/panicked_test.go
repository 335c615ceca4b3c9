package integration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

func TestPanicDoesNotHideTheCommitOfItsEvent(t *testing.T) {
	var node raftdef.NodeID
	var want, got raftdef.Status
	o := scenariotest.Breaking(scenariotest.Broken{OnReceive: func(b *scenariotest.Broken, m *raftdef.Message) bool {
		b.Replica.Receive(m.From, m)
		node, want = b.ID, b.Core().Status()
		if want.Applied > 0 {
			panic("after the first entry")
		}
		return true
	}})
	o.AtEnd = func(r *scenarios.Run) { got = r.Nodes()[node-1].Status }
	require.Equal(t, "no-panic", scenariotest.Play(t, "duration: 2s", o).Property)
	require.Equal(t, []raftdef.Index{want.Commit, want.Applied}, []raftdef.Index{got.Commit, got.Applied})
}
