package server

import (
	"bytes"
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
	"raftsim/raft/raftpb"
)

// A node that was away hears of the leader long before it has what it missed. Until then the cluster cannot count on it.
func TestANodeIsReadyOnceItHasCaughtUp(t *testing.T) {
	t.Parallel()
	nodes := runCluster(t, 3, nil)
	away := followerOf(t, nodes...)
	away.end()
	var others []*running
	for _, n := range nodes {
		if n != away {
			others = append(others, n)
		}
	}
	c := clientOf(t, others...)
	for range 16 {
		require.NoError(t, c.Session().Put(within(t), "key", string(bytes.Repeat([]byte("x"), 1<<20))))
	}
	missed := leaderOf(t, others...).view.get().Commit

	back := run(t, away.cfg)
	<-back.booted
	eventually(t, "it is ready", func() bool {
		for range 1000 {
			if v := back.view.get(); back.ready(&v) {
				require.GreaterOrEqual(t, v.Applied, missed)
				return true
			}
		}
		return false
	})
	v := back.view.get()
	require.Empty(t, back.problem(&v))
}

// What a leader has not committed may be cut from its log when another takes over. A node that waited for it would never be ready.
func TestACommittedEntryIsToBeCaughtUpWith(t *testing.T) {
	s := &Server{cfg: Config{ID: 1}}
	s.ctx, s.cancel = context.WithCancel(t.Context())
	goals := make(chan raft.Index, 1)
	leads := state{booted: true, Status: raft.Status{ID: 1, Role: raft.Leader, Term: 3, Leader: 1, LastIndex: 9, Commit: 7}, readable: 7}
	s.view.state = leads
	s.askGoal(goals)
	require.Equal(t, raft.Index(7), <-goals)

	leads.readable = 0 // it does not know yet what others before it have committed
	s.view.state = leads
	s.cancel()
	s.askGoal(goals)
	require.Empty(t, goals)

	for _, c := range []struct {
		status *raftpb.NodeStatus
		want   raft.Index
	}{
		{&raftpb.NodeStatus{Role: "leader", Commit: 7, LastIndex: 9, Readable: new(uint64(7))}, 7},
		{&raftpb.NodeStatus{Role: "leader", Commit: 7, LastIndex: 9, Readable: new(uint64(0))}, 0},
		{&raftpb.NodeStatus{Role: "follower", Commit: 7, LastIndex: 9}, 0},
		{&raftpb.NodeStatus{Role: "leader", Commit: 7, LastIndex: 9}, 7},
		{&raftpb.NodeStatus{Role: "leader"}, 1},
	} {
		require.Equal(t, c.want, committedBy(c.status), "%v", c.status)
	}
}

func TestWhatANodeHasYetToComeTo(t *testing.T) {
	t.Parallel()
	n := run(t, config(t.TempDir(), 1, addresses(t, 1)))
	leaderOf(t, n)
	n.end() // what it knows of itself is ours now
	v := n.view.get()
	v.Applied = 7
	for _, c := range []struct {
		progress *catchUp
		learners []raft.Member
		says     string
	}{
		{nil, nil, "it is waiting for the leader's commit index"},
		{&catchUp{}, nil, "it is waiting for the leader's commit index"},
		{&catchUp{goal: 12}, nil, "it is catching up: it has applied entry 7 of 12"},
		{&catchUp{goal: 7, reached: true}, nil, ""},
		{&catchUp{goal: 7, reached: true}, []raft.Member{{ID: 1, Promote: true}},
			"it is not a voter yet; its promotion is waiting for a majority"},
		{&catchUp{goal: 7, reached: true}, []raft.Member{{ID: 1}, {ID: 2, Promote: true}}, ""},
	} {
		n.progress.Store(c.progress)
		v.config.Learners = c.learners
		require.Equal(t, c.says, n.behind(&v))
	}
}
