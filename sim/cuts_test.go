package sim

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
)

func TestReleaseExaminesOnlyItsOwnLink(t *testing.T) {
	const nodes = 10
	w := New(Config{})
	for range nodes {
		w.AddAbsent(nil)
	}
	var holds []CutID
	examined := 0
	for to := raftdef.NodeID(2); to <= nodes; to++ {
		holds = append(holds, w.HoldIf(1, to, func(Message) bool {
			examined++
			return true
		}))
		w.node(1).Send(to, &raftdef.Message{Kind: raftdef.MsgTimeoutNow})
	}
	unused := w.Hold(2, 1)
	w.RunUntil(1)
	for _, id := range holds {
		require.True(t, w.Undo(id))
		require.True(t, w.Matched(id))
	}
	require.False(t, w.Matched(unused))
	require.Equal(t, len(holds), examined)
}

func TestOnlyTrafficMatchesACut(t *testing.T) {
	w := New(Config{})
	w.AddAbsent(nil)
	w.AddAbsent(nil)
	selective := w.CutSome(1, 2, "RequestVote")
	for from, id := range []CutID{raftdef.None: w.CutClients(raftdef.None, 2), 1: w.Cut(1, 2)} {
		require.True(t, w.Impeded(raftdef.NodeID(from), 2))
		require.False(t, w.Intercept(2, raftdef.NodeID(from)))
		require.False(t, w.Matched(id))
		require.True(t, w.Intercept(raftdef.NodeID(from), 2))
		require.True(t, w.Matched(id))
	}
	require.False(t, w.Matched(selective))
}
