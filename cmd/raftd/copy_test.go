package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

// move restarts all nodes at new addresses.
func (s *site) move(t *testing.T, addresses ...string) {
	t.Helper()
	for _, n := range s.nodes {
		n.kill()
	}
	s.addresses = addresses
	for k := range s.nodes {
		s.serve(t, k)
	}
	s.requireWhole(t, 0)
}

func TestNodesMove(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	s := newSite(t, founded)
	s.move(t, s.addresses[1], s.addresses[0], s.addresses[2])
	s.move(t, freeAddress(t), freeAddress(t), freeAddress(t))

	s.nodes[0].kill()
	s.serve(t, 0, "--advertise", strings.Replace(s.addresses[0], "127.0.0.1", "localhost", 1))
	s.requireWhole(t, 0)
	s.nodes[0].kill()
	s.serve(t, 0) // its former address leads to itself
	s.requireWhole(t, 0)
}

func TestCopyFindsItsOriginal(t *testing.T) {
	t.Parallel()
	s := newSite(t, founded)
	backup := s.copyOf(t, 0)
	requireRefused := func(flags ...string) {
		t.Helper()
		address := freeAddress(t)
		n := startNode(t, slices.Concat([]string{
			"--id=n1", "--data", backup, "--listen", address, "--peers", "n1=" + address, "--election-timeout=3s..4s",
		}, flags)...)
		n.requireExit(t, "node n1 is already running at "+s.addresses[0], "copy its directory to a new path")
		require.NotContains(t, s.must(t, 1, "status"), address)
	}
	s.serve(t, 0)
	s.requireWhole(t, 0)
	requireRefused("--advertise", s.addresses[0])

	s.rejoin(t, 0) // the original gets another incarnation
	s.requireWhole(t, 0)
	requireRefused()

	moved := s.copyOf(t, 0)
	s.addresses[0] = freeAddress(t)
	s.serve(t, 0, "--data", moved)
	s.requireWhole(t, 0)
	requireRefused() // only the peers know the original's address
}

// A service manager restarts the node on its old machine, whose directory has moved.
func TestEmptyNodeAtTheFormerAddressIsNoOriginal(t *testing.T) {
	t.Parallel()
	s := newSite(t, founded)
	moved := s.copyOf(t, 0)
	s.serveWiped(t, 0)
	address := freeAddress(t)
	n := startNode(t, "--id=n1", "--data", moved, "--listen", address, "--peers", "n1="+address+",n2="+s.addresses[1])
	n.says(t, "serves cluster raftd on "+address)
}

// serveAlone starts n1 from a directory, with only itself in --peers.
func serveAlone(t *testing.T, data, address string, flags ...string) *node {
	t.Helper()
	usual := []string{"--id=n1", "--data", data, "--listen", address, "--peers", "n1=" + address}
	return startNode(t, slices.Concat(usual, flags)...)
}

func TestCopyOfAClusterOfOne(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2) // the second address is for copies
	defer c.keepLogs(t)
	c.founders = 1
	c.start(t, 0)
	c.must(t, 0, "put", "key", "old")
	backup := c.copyOf(t, 0)
	c.start(t, 0)
	c.must(t, 0, "put", "key", "new")
	serveAlone(t, backup, c.addresses[1]).requireExit(t, "node n1 is already running at "+c.addresses[0],
		"to move that node, keep "+backup+", stop the node, and copy its directory to a new path")
	serveAlone(t, c.copyOf(t, 0), c.addresses[1])
	require.Equal(t, "new\n", c.must(t, 1, "get", "key"))
}

func TestMovedDataWithoutAnIdentity(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2) // the second address is for the moved data
	defer c.keepLogs(t)
	c.founders = 1
	c.start(t, 0)
	c.must(t, 0, "put", "key", "value")
	c.dropIdentity(t, 0)
	require.NoError(t, os.Remove(filepath.Join(c.data(0), "book.json"))) // earlier releases wrote none
	c.start(t, 0)
	c.must(t, 0, "health", "--ready")
	first := c.copyOf(t, 0)
	second := c.copyOf(t, 0)
	c.wipe(t, 0)
	c.start(t, 0)
	c.must(t, 0, "put", "key", "unrelated")
	moved := serveAlone(t, first, c.addresses[1])
	require.Equal(t, "value\n", c.must(t, 1, "get", "key"))
	moved.kill()

	c.dropIdentity(t, 0) // now the unrelated node looks like the original
	c.start(t, 0)
	c.must(t, 0, "health", "--ready")
	serveAlone(t, second, c.addresses[1]).requireExit(t, "an unrelated cluster, stop that whole cluster until")
	c.nodes[0].kill()
	serveAlone(t, second, c.addresses[1])
	c.must(t, 1, "health", "--ready")
	c.start(t, 0)
	require.Equal(t, "unrelated\n", c.must(t, 0, "get", "key"))
	require.Equal(t, "value\n", c.must(t, 1, "get", "key"))
}

func TestReadingABackupOfARecoveredNode(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2) // the second address is for the backup
	defer c.keepLogs(t)
	c.founders = 1
	c.start(t, 0)
	c.must(t, 0, "put", "key", "old")
	c.nodes[0].kill()
	require.Equal(t, exitDone, runAlone(t, "recover", "--data", c.data(0), "--understood").code)
	backup := c.copyOf(t, 0)
	c.startWith(t, 0, "--cluster=raftd-2")
	c.must(t, 0, "put", "key", "new")
	serveAlone(t, backup, c.addresses[1], "--cluster=raftd-2").requireExit(t, "copy it without before-recovery")

	require.NoError(t, os.RemoveAll(filepath.Join(backup, "before-recovery")))
	got := runAlone(t, "recover", "--data", backup, "--cluster=backup", "--understood")
	require.Equal(t, exitDone, got.code, got.err)
	reading, _, found := strings.Cut(got.out, "If backup replaces raftd-2")
	require.True(t, found, got.out)
	require.Contains(t, reading, "leave cluster raftd-2 and its clients as they are")
	require.Contains(t, reading, "read it with --cluster backup")
	require.NotRegexp(t, "stopped|delete|Restart", reading)
	serveAlone(t, backup, c.addresses[1], "--cluster=backup")
	require.Equal(t, "old\n", c.must(t, 1, "get", "key", "--cluster=backup"))
	require.Equal(t, "new\n", c.must(t, 0, "get", "key", "--cluster=raftd-2"))
}
