package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
	"raftsim/raft/replica"
)

// A log that is gone is gone with its promises, though the folder still says whose it is: the log may have had a disk of its own.
func TestANodeWhoseLogAloneIsGoneDoesNotBegin(t *testing.T) {
	t.Parallel()
	nodes := runCluster(t, 3, nil)
	require.NoError(t, clientOf(t, nodes...).Session().Put(within(t), "key", "value"))
	agree(t, nodes...)
	gone := followerOf(t, nodes...)
	gone.end()
	require.NoError(t, os.RemoveAll(filepath.Join(gone.cfg.Data, logFolder)))
	_, err := launch(gone.cfg)
	var lost *replica.LostError
	require.ErrorAs(t, err, &lost)
	require.NoError(t, os.RemoveAll(gone.cfg.Data))
	back := run(t, gone.cfg)
	<-back.booted
	require.NotEqual(t, raft.FirstIncarnation, back.view.get().incarnation)
	require.True(t, back.hasSaid("was a member but has lost its log"))
}

// A node that joined, and whose disk is gone, asks to join until it is a member itself: that its name is one is not enough.
func TestANodeThatJoinedJoinsAgainWhenItsDiskIsGone(t *testing.T) {
	t.Parallel()
	nodes := runCluster(t, 3, nil)
	leader := leaderOf(t, nodes...)
	cfg := config(t.TempDir(), 1, addresses(t, 1))
	cfg.ID, cfg.Join, cfg.Peers = 4, true, map[raft.NodeID]string{1: nodes[0].Addr()}
	voter := func(n *running) bool {
		for _, m := range leader.view.get().config.Voters {
			if m == (raft.Member{ID: 4, Incarnation: n.view.get().incarnation}) {
				return true
			}
		}
		return false
	}
	first := run(t, cfg)
	eventually(t, "it is a voter", func() bool { return voter(first) })
	first.end()
	require.NoError(t, os.RemoveAll(cfg.Data))
	again := run(t, cfg)
	<-again.booted
	require.NotEqual(t, first.view.get().incarnation, again.view.get().incarnation)
	eventually(t, "it is a voter again", func() bool { return voter(again) })
}

// A node that is told to stop does so, also while it waits for the others at the cluster's first start. Nothing has failed.
func TestANodeThatWaitsForItsPeersStopsInGoodOrder(t *testing.T) {
	at := addresses(t, 3)
	n := run(t, config(t.TempDir(), 1, at))
	n.end()
	require.NoError(t, n.err)
	require.True(t, n.hasSaid("Node n1 shuts down during startup"))
}

// Two nodes that lost their disks have a majority of the votes between them. They must not begin a new cluster while the node that still has
// the data is down, and say what they wait for.
func TestNodesThatLostTheirDisksDoNotBeginAnew(t *testing.T) {
	t.Parallel()
	nodes := runCluster(t, 3, nil)
	require.NoError(t, clientOf(t, nodes...).Session().Put(within(t), "key", "value"))
	agree(t, nodes...)
	for _, n := range nodes {
		n.end()
	}
	var back []*running
	for _, n := range nodes[:2] {
		require.NoError(t, os.RemoveAll(n.cfg.Data))
		back = append(back, run(t, n.cfg))
	}
	for _, n := range back {
		eventually(t, "it waits for the third", func() bool {
			return strings.Contains(statusOf(t, n)[n.cfg.ID].Problem, "it has no data and is waiting for n3,")
		})
	}
	survivor := run(t, nodes[2].cfg)
	for _, n := range back {
		<-n.booted
		require.True(t, n.hasSaid("was a member but has lost its log"))
		require.Contains(t, statusOf(t, n)[n.cfg.ID].Problem, "run raftd recover on a node")
	}
	<-survivor.booted
	eventually(t, "it says the same of them", func() bool {
		all := statusOf(t, survivor)
		return strings.Contains(all[1].Problem, "raftd recover") && strings.Contains(all[2].Problem, "raftd recover")
	})
	require.Equal(t, raft.None, survivor.view.get().Leader)
}

// A node that has never taken part begins although others are down, as long as a majority that has been there before does not know it.
func TestANodeBeginsOnceAMajorityDoesNotKnowIt(t *testing.T) {
	t.Parallel()
	dir, at := t.TempDir(), addresses(t, 3)
	late, err := New(config(dir, 3, at))
	require.NoError(t, err)
	late.serve() // it answers the others, and is stopped before it begins itself
	nodes := []*running{run(t, config(dir, 1, at)), run(t, config(dir, 2, at))}
	require.NoError(t, clientOf(t, nodes...).Session().Put(within(t), "key", "value"))
	late.close()
	eventually(t, "it is noted that they have been members", func() bool {
		return nodes[0].folder.joined() && nodes[1].folder.joined()
	})
	nodes[0].end()
	again := run(t, late.cfg)
	<-again.booted
	require.Equal(t, raft.FirstIncarnation, again.view.get().incarnation)
	agree(t, nodes[1], again)
}

// A node is told the address of another cluster. It must not become a member there, where it would be waited for in vain.
func TestANodeDoesNotJoinAnotherCluster(t *testing.T) {
	t.Parallel()
	nodes := runCluster(t, 1, nil)
	leader := leaderOf(t, nodes...)
	cfg := config(t.TempDir(), 1, addresses(t, 1))
	cfg.ID, cfg.Cluster, cfg.Join, cfg.Peers = 4, "other", true, map[raft.NodeID]string{1: leader.Addr()}
	stranger := run(t, cfg)
	eventually(t, "it is refused", func() bool {
		return stranger.hasSaid(`failed to join through Node n1: cluster conflict: node n4 belongs to cluster "other", ` +
			`but n1 belongs to "test"`)
	})
	v := leader.view.get()
	require.False(t, v.names(4))
}

// n3 hears from n2 before the cluster starts, and never reaches n1. It must ask n2 again to learn of the start.
func TestBootstrapNoticesThatTheClusterHasStarted(t *testing.T) {
	t.Parallel()
	dir, at := t.TempDir(), addresses(t, 4)
	second := run(t, config(dir, 2, at[:3]))
	cfg := config(dir, 3, at[:3])
	cfg.Peers[1] = at[3] // nothing listens there
	third := run(t, cfg)
	eventually(t, "n3 waits for n1 alone", func() bool {
		waits := third.waits.Load()
		return waits != nil && strings.Contains(*waits, "is waiting for n1,")
	})

	first := run(t, config(dir, 1, at[:3]))
	eventually(t, "n2 is a member", second.folder.joined)
	first.end()
	require.NoError(t, clientOf(t, second, third).Session().Put(within(t), "key", "value"))
	require.Equal(t, raft.FirstIncarnation, third.view.get().incarnation)
}

// n3 has lost its data while n2 was still starting. Without n2, the cluster would never have a majority.
func TestJoinerDoesNotStopAFoundedCluster(t *testing.T) {
	others := []raft.NodeID{1, 3}
	proposal := offer{identity: newIdentity(), initial: true}
	offers := map[raft.NodeID]offer{1: proposal, 2: proposal, 3: {}}
	require.Contains(t, foundingObstacle(others, offers), "because n3 can only join one")
	offers[1] = offer{identity: proposal.identity, initial: true, final: true}
	require.Empty(t, foundingObstacle(others, offers))
}
