package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var peersAdvice = regexp.MustCompile(`restart it with --peers (\S+)`)

// advisedPeers returns the --peers flag that a message prints.
func advisedPeers(t *testing.T, message string) string {
	t.Helper()
	match := peersAdvice.FindStringSubmatch(message)
	require.NotNil(t, match, message)
	return "--peers=" + match[1]
}

func TestNodeWithoutPeersHasNoOtherMembers(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2)
	defer c.keepLogs(t)
	c.founders = 1
	c.start(t, 0)
	c.must(t, 0, "put", "key", "value")
	c.startWith(t, 1, "--join")
	c.nodes[1].mentions(t, "failed to join through Node n1: node n1 has only itself in --peers")
	refusal := c.at(t, 0, "member", "add", "n2="+c.addresses[1], "--learner")
	require.NotEqual(t, exitDone, refusal.code)
	require.Equal(t, c.peersFlag(0, 1), advisedPeers(t, refusal.err))
	require.NotContains(t, c.must(t, 0, "status"), "n2")

	c.nodes[0].kill()
	c.startWith(t, 0, advisedPeers(t, refusal.err))
	c.must(t, 1, "health", "--ready")

	c.nodes[0].kill()
	c.start(t, 0)
	c.nodes[0].requireExit(t, "node n1 has only itself in --peers")
	advised := advisedPeers(t, c.nodes[0].errors.String())
	require.Equal(t, c.peersFlag(0, 1), advised)
	c.startWith(t, 0, advised)
	require.Equal(t, "value\n", c.must(t, 0, "get", "key"))
}

func TestWipedFirstNodeWaitsForItsPeers(t *testing.T) {
	t.Parallel()
	s := newSite(t, grown)
	for _, n := range s.nodes {
		n.kill()
	}
	s.wipe(t, 0)
	s.serve(t, 0)
	s.notReady(t, 0, "has no data and is waiting for n2 and n3")
	require.Equal(t, exitFailed, s.at(t, 0, "put", "key1", "lost", "--timeout=300ms").code)
	s.serve(t, 1)
	s.serve(t, 2)
	s.nodes[0].mentions(t, "raftd member add n1")
	s.must(t, 1, "member", "add", "n1")
	s.requireWhole(t, 0)
}

func TestNewClusterBesideALeftoverNode(t *testing.T) {
	t.Parallel()
	s := newSite(t, grown)
	s.wipe(t, 2)
	s.wipe(t, 0)
	s.nodes[1].kill() // so that it does not lead
	s.serve(t, 1)
	s.must(t, 1, "health")
	s.serveWiped(t, 0)
	s.notReady(t, 0, "to found a separate cluster instead, restart this node with an empty data directory and "+
		"a new address, and list only new nodes in --peers")

	s.wipe(t, 0)
	s.serve(t, 0, s.peersFlag(0)) // even the old address does no harm
	s.must(t, 0, "put", "new", "value")
	s.nodes[0].mentions(t, "cluster conflict: ")
	s.must(t, 0, "health", "--ready")

	s.wipe(t, 0)
	s.addresses[0] = freeAddress(t)
	s.serve(t, 0, s.peersFlag(0))
	s.must(t, 0, "put", "new", "value")
}

func TestRecoveryBesideARunningMajority(t *testing.T) {
	t.Parallel()
	const advice = `a majority of cluster "raftd" is running, so it needs no recovery`
	s := newSite(t, founded)
	s.nodes[2].kill()
	s.recoverFrom(t, 2)
	for range 2 { // a service manager starts it again
		s.serve(t, 2)
		s.nodes[2].requireExit(t, advice, "move the data directory "+s.data(2)+" away, and start the node with "+
			"--cluster raftd and --join")
	}
	recoveredData, recoveredName := s.data(2)+".away", s.name
	require.NoError(t, os.Rename(s.data(2), recoveredData))
	s.name = "raftd"
	s.serve(t, 2, "--join")
	s.requireWhole(t, 2)

	// The other remedy replaces the cluster. Old nodes that return afterwards stop nothing.
	s.restore(t, 2, recoveredData)
	s.nodes[0].kill()
	s.nodes[1].kill()
	s.serve(t, 2, "--cluster", recoveredName)
	s.must(t, 2, "put", "key1", "recovered")
	s.must(t, 2, "snapshot")
	s.nodes[2].kill()
	s.serve(t, 0)
	s.serve(t, 1)
	s.must(t, 0, "put", "key1", "old")
	s.serve(t, 2, "--cluster", recoveredName)
	require.Equal(t, "recovered\n", s.must(t, 2, "get", "key1"))
}

func TestRecoveryBesideARunningMajorityWithTLS(t *testing.T) {
	t.Parallel()
	dir := certificates(t)
	c := newCluster(t, 3)
	defer c.keepLogs(t)
	for k := range c.nodes {
		c.startWith(t, k, tlsOf(dir, nameOf(k))...)
	}
	asClient := func(k int, args ...string) string { return c.must(t, k, append(args, tlsOf(dir, "me")...)...) }
	asClient(0, "put", "key", "value")
	for k := range c.nodes {
		asClient(k, "get", "key")
	}
	c.nodes[2].kill()
	require.Equal(t, exitDone, runAlone(t, "recover", "--data", c.data(2), "--understood").code)
	flags := append(tlsOf(dir, "n3"), "--cluster=raftd-2")
	c.startWith(t, 2, flags...)
	c.nodes[2].requireExit(t, "needs no recovery")
	c.nodes[0].kill()
	c.startWith(t, 2, flags...)
	require.Equal(t, "value", strings.TrimSpace(asClient(2, "get", "key")), "one old node is no majority")
}

// The recovered node has only n1 in --peers, and the recovery names no other node.
func TestRecoveredJoinerAsksForTheMembers(t *testing.T) {
	t.Parallel()
	s := newSite(t, grown)
	s.nodes[2].kill()
	require.Equal(t, exitDone, runAlone(t, "recover", "--data", s.data(2), "--understood").code)
	s.name = nextName(s.name)
	s.serve(t, 2)
	s.nodes[2].requireExit(t, "needs no recovery")

	s.name = "raftd"
	s.wipe(t, 1)
	s.serve(t, 1)
	s.must(t, 1, "health")
	s.serve(t, 2, "--cluster=raftd-2")
	require.Equal(t, "value\n", s.must(t, 2, "get", "key1"), "a wiped node is not the voter of its name")
}

func TestRecoveredFounderAsksLaterMembers(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 5)
	defer c.keepLogs(t)
	c.founders = 3
	for k := range 3 {
		c.start(t, k)
	}
	c.must(t, 0, "put", "key", "value")
	for k := 3; k < 5; k++ {
		c.startWith(t, k, "--join")
	}
	for k := range c.nodes {
		c.must(t, k, "health", "--ready")
		eventually(t, "it lists five voters", func() bool {
			return strings.Count(c.at(t, k, "status").out, " voter ") == 5
		})
	}
	c.must(t, 0, "put", "key", "later")
	c.agree(t)
	c.nodes[0].kill()
	c.nodes[1].kill()
	require.Equal(t, exitDone, runAlone(t, "recover", "--data", c.data(0), "--understood").code)
	c.startWith(t, 0, "--cluster=raftd-2")
	c.nodes[0].requireExit(t, "needs no recovery")

	c.nodes[4].pause(t)
	c.startWith(t, 0, "--cluster=raftd-2")
	require.Equal(t, "later\n", c.must(t, 0, "get", "key"), "two of five are no majority")
}

func TestJoinersAreNoFounders(t *testing.T) {
	t.Parallel()
	const advice = "for a new cluster, restart n2 and n3 with an empty data directory, this node's --peers and no --join"
	s := &site{cluster: newCluster(t, 3), name: "raftd"}
	defer s.keepLogs(t)
	s.serve(t, 0)
	s.serve(t, 1, s.peersFlag(0), "--join")
	s.must(t, 1, "health")
	s.notReady(t, 0, "has no data and is waiting for n3,")
	s.serve(t, 2, s.peersFlag(0), "--join")
	s.notReady(t, 0, advice)
	s.nodes[0].mentions(t, advice)
	for k := range s.nodes {
		status := s.at(t, k, "status")
		require.NotContains(t, status.out, "wiped")
		require.NotContains(t, status.err, "recover")
	}
	for k := 1; k < 3; k++ {
		s.wipe(t, k)
		s.serve(t, k)
	}
	s.requireWhole(t, 0)
}

func TestNodeBesideAJoinerJoinsTheRunningCluster(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 4)
	defer c.keepLogs(t)
	c.startWith(t, 2, c.peersFlag(2, 3))
	c.startWith(t, 3, c.peersFlag(2), "--join")
	c.founders = 2
	c.start(t, 0)
	c.start(t, 1)
	c.must(t, 0, "put", "key", "value")
	c.notReady(t, 2, "to join a running cluster, restart this node with --join and a member in --peers")
	c.nodes[2].kill()
	c.startWith(t, 2, c.peersFlag(0), "--join")
	c.must(t, 2, "health", "--ready")
	require.Equal(t, "value\n", c.must(t, 2, "get", "key"))
}
