package server

import (
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/metadata"

	"raftsim/raft"
	"raftsim/raft/raftpb"
)

// callAs opens a stream to a node as n9, with a badge, and returns the node's verdict.
func callAs(t *testing.T, n *running, to raft.NodeID, id identity, listed raft.Incarnation) error {
	t.Helper()
	number := ClusterNumber(n.cfg.Cluster)
	text := badge{cluster: number, identity: id, node: 9, incarnation: 9, listed: listed}.String()
	stream, err := raftpb.NewPeerClient(conn(t, n)).Deliver(metadata.AppendToOutgoingContext(within(t), badgeHeader, text))
	require.NoError(t, err)
	hello := &raftpb.Hello{Version: ProtocolVersion, Cluster: number, From: 9, To: uint64(to)}
	require.NoError(t, stream.Send(&raftpb.Parcel{Hello: hello}))
	_, err = stream.CloseAndRecv()
	return err
}

// restartFromSnapshot restarts a node with a log that no longer shows its earlier configurations.
func restartFromSnapshot(t *testing.T, n *running) *running {
	t.Helper()
	_, err := raftpb.NewAdminClient(conn(t, n)).Snapshot(within(t), &raftpb.SnapshotRequest{})
	require.NoError(t, err)
	n.end()
	return leaderOf(t, run(t, n.cfg))
}

func TestOnlyAClaimSuspendsALoneFounder(t *testing.T) {
	t.Parallel()
	n := leaderOf(t, runCluster(t, 1, nil)...)
	session := clientOf(t, n).Session()
	require.NoError(t, session.Put(within(t), "key", "value"))
	require.NoError(t, session.Delete(within(t), "key"))
	n = restartFromSnapshot(t, n)
	require.True(t, isConflict(callAs(t, n, 1, 7, 0)))
	require.ErrorContains(t, callAs(t, n, 2, 7, raft.FirstIncarnation), "the peer address is wrong")
	require.Empty(t, n.view.get().suspension)

	require.ErrorContains(t, callAs(t, n, 1, 7, raft.FirstIncarnation), "it has taken writes")
	require.Equal(t, roleSuspended, n.ownStatus().Role)
	require.Contains(t, n.ownStatus().Problem, "n9 knows it from another with the same name")
}

// The leader may have sent the entry that adds a member, and crashed before its own copy was durable.
func TestMemberOfTheSameClusterSuspendsNoFounder(t *testing.T) {
	t.Parallel()
	n := leaderOf(t, runCluster(t, 1, nil)...)
	require.NoError(t, callAs(t, n, 1, n.identity(), raft.FirstIncarnation))
	require.Empty(t, n.view.get().suspension)
}

func TestLeftoverNodeCannotSuspendAClusterThatHadSeveralMembers(t *testing.T) {
	t.Parallel()
	n := leaderOf(t, runCluster(t, 1, nil)...)
	requireUnmoved := func() {
		t.Helper()
		require.True(t, isConflict(callAs(t, n, 1, 7, raft.FirstIncarnation)))
		require.Empty(t, n.view.get().suspension)
		require.NoError(t, clientOf(t, n).Session().Put(within(t), "key", "value"))
	}
	for _, change := range []*raftpb.ChangeMembersRequest{
		{Learn: []*raftpb.Newcomer{{Id: 2, Address: addresses(t, 1)[0]}}}, {Remove: []uint64{2}},
	} {
		_, err := raftpb.NewAdminClient(conn(t, n)).ChangeMembers(within(t), change)
		require.NoError(t, err)
		requireUnmoved()
	}
	n = restartFromSnapshot(t, n)
	requireUnmoved()
}

func TestClaimedFounderRestartsSuspended(t *testing.T) {
	t.Parallel()
	n := leaderOf(t, runCluster(t, 1, nil)...)
	require.ErrorContains(t, callAs(t, n, 1, 7, raft.FirstIncarnation), "it has taken no writes")
	n.end()

	s, err := New(n.cfg)
	require.NoError(t, err)
	defer s.close()
	require.NoError(t, s.boot(within(t))) // the loop does not run, so the suspension cannot end
	require.Equal(t, awaitingCalls, s.view.get().suspension)
}

func TestSilentConnectionProlongsTheWaitForCalls(t *testing.T) {
	t.Parallel()
	s, err := New(config(t.TempDir(), 1, addresses(t, 1)))
	require.NoError(t, err)
	defer s.close()
	s.serve()
	statusOf(t, &running{Server: s})
	require.False(t, s.listener.anySilent(), "a client that has called")

	silent, err := net.Dial("tcp", s.Addr())
	require.NoError(t, err)
	defer func() { require.NoError(t, silent.Close()) }()
	eventually(t, "the connection is accepted", s.listener.anySilent)
	start := time.Now()
	require.Zero(t, s.awaitCall(within(t), nil))
	require.GreaterOrEqual(t, time.Since(start), redialWait+longestPause)
}

func TestJoiningNodeDoesNotEndTheWaitForCalls(t *testing.T) {
	s := &Server{cfg: Config{ID: 1}, callers: make(chan caller, 1)}
	first := &raftpb.Parcel{Hello: &raftpb.Hello{From: 2}, Addresses: []*raftpb.Address{{Node: 1}, {Node: 2, Met: true}}}
	s.reportCall(s.readCaller(badge{node: 2}, first))
	s.reportCall(s.readCaller(badge{}, first))
	require.Empty(t, s.callers)
}
