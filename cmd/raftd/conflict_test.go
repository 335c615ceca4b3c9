package main

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/metadata"

	"raftsim/internal/util/tier"
	"raftsim/raft/raftpb"
	"raftsim/raft/server/client"
)

func TestOldMajorityReturnsAfterRecovery(t *testing.T) {
	tier.Require(t, tier.CI)
	c, _ := written(t)
	for _, n := range c.nodes {
		n.kill()
	}
	got := raftd(t, "recover", "--data", c.data(0), "--understood", "n2", "n3")
	require.Contains(t, got.out, "Restart every client with --cluster raftd-2")
	c.flags = []string{"--cluster", "raftd-2"}
	c.start(t, 0)
	early := c.client(t)
	require.NoError(t, early.Session().Put(t.Context(), "key0", "new"))
	c.flags = nil
	c.start(t, 1)
	c.start(t, 2)
	for _, n := range c.nodes {
		n.mentions(t, "cluster conflict: ")
	}

	all := "--endpoints=" + strings.Join([]string{c.addresses[2], c.addresses[1], c.addresses[0]}, ",")
	for _, args := range [][]string{
		{"status", all}, {"status", all, "--cluster=raftd-2"}, {"status", "--endpoints", c.addresses[1]},
		{"get", "key0", all}, {"snapshot", all},
	} {
		// A node that is slow to respond is not counted, so a busy machine may need another try.
		eventually(t, "the conflict is reported", func() bool {
			got = raftd(t, args...)
			return got.code == exitFailed && strings.Contains(got.err, "different clusters")
		})
		require.Regexp(t, `"raftd" at .* and "raftd-2" at `+c.addresses[0], got.err)
	}
	require.Equal(t, "new\n", raftd(t, "get", "key0", all, "--cluster=raftd-2").out)

	c.nodes[0].kill()
	got = raftd(t, "put", "key0", "lost", all, "--cluster=raftd-2", "--timeout=2s")
	require.Equal(t, exitFailed, got.code)
	require.Contains(t, got.err, `belongs to cluster "raftd", not "raftd-2"`)

	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	require.Error(t, early.Session().Put(ctx, "key0", "lost"), "a running client stays with its cluster")

	conn, err := early.Conn(c.addresses[1])
	require.NoError(t, err)
	pinned := metadata.AppendToOutgoingContext(t.Context(), client.ClusterHeader, "raftd-2")
	_, err = raftpb.NewAdminClient(conn).Snapshot(pinned, &raftpb.SnapshotRequest{})
	require.ErrorContains(t, err, `belongs to cluster "raftd", not "raftd-2"`, "the node enforces the header")
	require.Equal(t, "value\n", raftd(t, "get", "key0", all, "--cluster=raftd").out)
}
