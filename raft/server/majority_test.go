package server

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"raftsim/raft"
	"raftsim/raft/raftpb"
)

func idsOf(nodes ...*running) (ids []uint64) {
	for _, n := range nodes {
		ids = append(ids, uint64(n.cfg.ID))
	}
	return ids
}

// unstarted returns new nodes that never run.
func unstarted(ids ...uint64) (list []*raftpb.Newcomer) {
	for _, id := range ids {
		list = append(list, &raftpb.Newcomer{Id: id, Address: "127.0.0.1:1"})
	}
	return list
}

func changeMembers(ctx context.Context, leader *running, r *raftpb.ChangeMembersRequest) error {
	_, err := adminService{s: leader.Server}.ChangeMembers(ctx, r)
	return err
}

// requireMissing checks that a change waits for a node and changes nothing.
func requireMissing(t *testing.T, leader, absent *running, r *raftpb.ChangeMembersRequest) {
	t.Helper()
	before := leader.view.get().config
	want := fmt.Sprintf("the new voters have no running majority without %v", absent.cfg.ID)
	eventually(t, want, func() bool { // on a busy machine, a running node may miss the deadline too
		ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		defer cancel()
		err := changeMembers(ctx, leader, r)
		require.Error(t, err, r)
		require.Equal(t, before, leader.view.get().config, r)
		return reason(err) == "nothing was changed, because "+want
	})
}

func TestChangeNeedsARunningMajority(t *testing.T) {
	t.Parallel()
	nodes := runStableCluster(t, 3, nil)
	leader := leaderOf(t, nodes...)
	up, down := others(nodes, leader)[0], others(nodes, leader)[1]
	down.end()
	for _, r := range []*raftpb.ChangeMembersRequest{
		{Remove: idsOf(up)},
		{Remove: idsOf(leader)},
		{Remove: idsOf(leader, up)},
		{Learn: []*raftpb.Newcomer{{Id: uint64(up.cfg.ID)}}},
		{Add: unstarted(4), Remove: idsOf(leader, up)},
		{Add: []*raftpb.Newcomer{{Id: uint64(leader.cfg.ID)}}, Remove: idsOf(up)},
	} {
		requireMissing(t, leader, down, r)
	}

	swap := &raftpb.ChangeMembersRequest{Add: unstarted(4, 5), Remove: idsOf(leader, up)}
	require.NoError(t, changeMembers(within(t), leader, swap))
	requireMissing(t, leader, down, &raftpb.ChangeMembersRequest{Remove: []uint64{5}})
	requireMissing(t, leader, down, &raftpb.ChangeMembersRequest{Learn: unstarted(5)})
	requireMissing(t, leader, down, &raftpb.ChangeMembersRequest{Remove: idsOf(up)})
	require.NoError(t, changeMembers(within(t), leader, &raftpb.ChangeMembersRequest{Remove: []uint64{4, 5}}))

	require.NoError(t, changeMembers(within(t), leader, &raftpb.ChangeMembersRequest{Remove: idsOf(down)}))
	require.NoError(t, clientOf(t, leader).Session().Put(within(t), "key", "value"))
}

// isolate keeps a node from connecting to another until heal is called. The opposite direction still works.
func isolate(t *testing.T, from, to *running) (heal func()) {
	t.Helper()
	p := from.peer(to.cfg.ID)
	eventually(t, "the node connects", p.connected.Load)
	p.dialing.Lock()
	heal = sync.OnceFunc(p.dialing.Unlock)
	t.Cleanup(heal)
	require.NoError(t, p.conn.Swap(nil).Close())
	return heal
}

func TestVoterThatCannotReplyIsMissingFromAMajority(t *testing.T) {
	t.Parallel()
	nodes := runStableCluster(t, 3, nil)
	leader := leaderOf(t, nodes...)
	up, mute := others(nodes, leader)[0], others(nodes, leader)[1]
	heal := isolate(t, mute, leader)
	require.NoError(t, clientOf(t, leader).Session().Put(within(t), "key", "value")) // outlasts replies in flight
	eventually(t, "the last reply is old", func() bool { return !leader.peer(mute.cfg.ID).repliedRecently() })
	r := &raftpb.ChangeMembersRequest{Remove: idsOf(up)}
	requireMissing(t, leader, mute, r)
	heal()
	require.NoError(t, changeMembers(within(t), leader, r))
}

// runWithWipedVoter starts three voters, and restarts one follower without its data. It calls whileDown, if set, in
// between.
func runWithWipedVoter(t *testing.T, whileDown func(*running, raft.NodeID)) (leader, up, wiped *running) {
	t.Helper()
	nodes := runStableCluster(t, 3, nil)
	require.NoError(t, clientOf(t, nodes...).Session().Put(within(t), "key", "value"))
	agree(t, nodes...)
	leader = leaderOf(t, nodes...)
	up, wiped = others(nodes, leader)[0], others(nodes, leader)[1]
	wiped.end()
	require.NoError(t, os.RemoveAll(wiped.cfg.Data))
	if whileDown != nil {
		whileDown(leader, wiped.cfg.ID)
	}
	wiped = run(t, wiped.cfg)
	eventually(t, "the wiped node responds", func() bool {
		n, err := leader.statusOf(t.Context(), wiped.cfg.ID)
		return err == nil && n.Incarnation != 0
	})
	return leader, up, wiped
}

func TestWipedVoterIsMissingFromAMajority(t *testing.T) {
	t.Parallel()
	leader, up, wiped := runWithWipedVoter(t, nil)
	requireMissing(t, leader, wiped, &raftpb.ChangeMembersRequest{Remove: idsOf(up)})
}

func TestWipedVoterReplacesAnother(t *testing.T) {
	t.Parallel()
	leader, up, wiped := runWithWipedVoter(t, nil)
	r := &raftpb.ChangeMembersRequest{Add: []*raftpb.Newcomer{{Id: uint64(wiped.cfg.ID)}}, Remove: idsOf(up)}
	eventually(t, "the swap is accepted", func() bool { // on a busy machine, the wiped node may seem unreachable
		err := changeMembers(within(t), leader, r)
		require.Contains(t, []codes.Code{codes.OK, codes.FailedPrecondition}, status.Code(err), err)
		return err == nil
	})
	eventually(t, "the swap completes", func() bool {
		c := leader.view.get().config
		return c.Voter(wiped.cfg.ID) && !c.Member(up.cfg.ID)
	})
	require.NoError(t, clientOf(t, leader).Session().Put(within(t), "key", "later"))
}

// A core that has not noticed the wipe would remove the other voter at once, and then depend on the lost disk.
func TestSwapWaitsUntilTheWipeIsNoticed(t *testing.T) {
	t.Parallel()
	leader, up, wiped := runWithWipedVoter(t, func(leader *running, id raft.NodeID) {
		// Nothing sends this peer's queue, so the wiped node gets no heartbeat to reply to.
		require.NoError(t, leader.onLoop(within(t), func() { leader.loop.peers[id] = &peer{s: leader.Server} }))
	})
	before := leader.view.get().config
	r := &raftpb.ChangeMembersRequest{Add: []*raftpb.Newcomer{{Id: uint64(wiped.cfg.ID)}}, Remove: idsOf(up)}
	eventually(t, "the swap waits", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err := changeMembers(ctx, leader, r)
		require.Equal(t, before, leader.view.get().config)
		return strings.HasSuffix(reason(err), errUnnoticed.Error())
	})
}

func TestChangeStartsOnceItsMajorityRuns(t *testing.T) {
	t.Parallel()
	nodes := runStableCluster(t, 3, nil)
	leader := leaderOf(t, nodes...)
	up, down := others(nodes, leader)[0], others(nodes, leader)[1]
	down.end()
	r := &raftpb.ChangeMembersRequest{Remove: idsOf(up)}
	done := make(chan error, 1)
	go func() { done <- changeMembers(within(t), leader, r) }()
	requireMissing(t, leader, down, r)
	down.cfg.Timeouts = raft.Timeouts{ElectionMin: time.Hour, ElectionMax: time.Hour, Heartbeat: time.Second}
	run(t, down.cfg)
	require.NoError(t, <-done)
	require.False(t, leader.view.get().config.Member(up.cfg.ID))
}

// Either removal leaves a running majority, but both together do not.
func TestConcurrentChangesKeepAMajority(t *testing.T) {
	t.Parallel()
	nodes := runStableCluster(t, 4, nil)
	leader := leaderOf(t, nodes...)
	followers := others(nodes, leader)
	followers[2].end()
	ctx, cancel := context.WithCancel(within(t))
	defer cancel()
	done := make(chan error, 2)
	for _, n := range followers[:2] {
		go func() { done <- changeMembers(ctx, leader, &raftpb.ChangeMembersRequest{Remove: idsOf(n)}) }()
	}
	require.NoError(t, <-done)
	time.AfterFunc(time.Second, cancel)
	require.Error(t, <-done)
	require.Len(t, leader.view.get().config.Voters, 3)
}
