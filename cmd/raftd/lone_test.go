package main

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

const suspended = "serves no clients, because it founded a cluster alone"

// foundAgain wipes n1 while the others are down, so that it founds a second cluster.
func (s *site) foundAgain(t *testing.T) {
	t.Helper()
	for _, n := range s.nodes {
		n.kill()
	}
	s.wipe(t, 0)
	s.serve(t, 0)
	s.must(t, 0, "health", "--ready")
}

// requireSuspended checks that n1 refuses every kind of client, and gives the reason.
func (s *site) requireSuspended(t *testing.T, reason string) {
	t.Helper()
	s.notReady(t, 0, reason)
	for _, args := range [][]string{
		{"get", "key1"}, {"put", "key1", "lost"}, {"status"}, {"member", "add", "n1"}, {"transfer", "n1"},
	} {
		eventually(t, args[0]+" is refused", func() bool {
			got := s.at(t, 0, append(args, "--timeout=300ms")...)
			require.NotEqual(t, exitDone, got.code, args)
			return got.code == exitFailed && strings.Contains(got.err, reason)
		})
	}
}

func TestWipedFirstNodeIsSuspendedByLateCallers(t *testing.T) {
	t.Parallel()
	for _, o := range []origin{grown, recovered} {
		t.Run(string(o), func(t *testing.T) {
			if o != grown {
				tier.Require(t, tier.CI)
			}
			t.Parallel()
			s := newSite(t, o)
			s.foundAgain(t)
			early := clientAt(t, s.addresses[0], s.addresses[1]).Session()
			require.NoError(t, early.Put(soon(t), "stray", "kept"))
			s.serve(t, 1)
			s.serve(t, 2)
			s.requireSuspended(t, "it has taken writes, which only its data directory holds; if n1 was wiped, stop it, "+
				"move its data directory away, and start it with --join and n")
			s.fails(t, 1, suspended, "member", "add", "n1")
			s.fails(t, 1, suspended, "status")

			value, err := early.Get(soon(t), "key1")
			require.NoError(t, err)
			require.Equal(t, "value", value, "a connected client moves to the real cluster")
			got := raftd(t, "get", "key1", "--endpoints", strings.Join(s.addresses, ","), "--timeout", patience.String())
			require.Equal(t, said{exitDone, "value\n", ""}, got)

			s.nodes[0].kill()
			kept := s.data(0) + ".kept"
			require.NoError(t, os.Rename(s.data(0), kept))
			s.serve(t, 0, "--join", s.peersFlag(1))
			s.requireWhole(t, 0)
			require.Contains(t, runAlone(t, "recover", "--data", kept, "--check").out, "has 1 keys")
		})
	}
}

func TestLoneFounderResumesOnceTheLeftoverNodeIsStopped(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	s := newSite(t, grown)
	s.foundAgain(t)
	s.serve(t, 1)
	s.notReady(t, 0, "it has taken no writes")
	s.notReady(t, 0, "if n2 is left over from an earlier cluster, stop that cluster's nodes and restart n1")
	s.nodes[1].kill()
	s.requireSuspended(t, suspended)
	s.stop(t, 0)
	s.serve(t, 0)
	s.must(t, 0, "put", "new", "value")
	s.must(t, 0, "health", "--ready")
}

func TestNewClusterOfOneBesideALeftoverNode(t *testing.T) {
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
	s.addresses[0] = freeAddress(t)
	s.serve(t, 0, s.peersFlag(0))
	s.must(t, 0, "put", "new", "value")
}

// wipeFirstNodeAmong013 wipes n1 while its peers run the old program, whose calls have no badge.
func wipeFirstNodeAmong013(t *testing.T, old string) {
	s := newSite(t, grown)
	startPeers := func() {
		s.program = old
		for _, k := range []int{1, 2} {
			s.nodes[k].kill()
			s.serve(t, k)
		}
		s.program = ""
		s.must(t, 1, "put", "key1", "value")
	}
	startPeers()
	s.serveWiped(t, 0)
	s.must(t, 1, "member", "add", "n1")
	require.Equal(t, "value\n", s.must(t, 0, "get", "key1"))

	s.foundAgain(t)
	startPeers()
	s.requireSuspended(t, suspended)
	s.rejoin(t, 0)
	s.must(t, 0, "health", "--ready")
	require.Equal(t, "value\n", s.must(t, 0, "get", "key1"))
}

func TestNodeThatWasAddedFoundsNoCluster(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c := foundCluster(t, 4, "new")
	c.must(t, 0, "member", "add", "n4="+c.addresses[3], "--no-wait")
	for try := 0; try == 0 || c.nodes[3].logged("becomes leader"); try++ { // a busy machine may call too late
		require.Less(t, try, 5, "the node founds a cluster")
		c.wipe(t, 3)
		c.startWith(t, 3, c.peersFlag(3))
		eventually(t, "the node decides", func() bool {
			return slices.ContainsFunc([]string{"founds no cluster", "becomes leader"}, c.nodes[3].logged)
		})
	}
	c.must(t, 3, "health", "--ready")
	c.requireOneIdentity(t)
}

// Other systems replace a member by removing it, wiping it and adding it again.
func TestRemovedAndWipedFirstNodeFoundsNoCluster(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	s := newSite(t, grown)
	s.wipe(t, 0)
	eventually(t, "n1 is removed", func() bool {
		code := s.at(t, 1, "member", "remove", "n1").code
		return code == exitDone || code == exitNot // an earlier try may have removed it
	})
	for _, k := range []int{1, 2} { // both nodes have the new configuration
		s.must(t, k, "put", "key1", "value")
	}
	for _, k := range []int{1, 2} { // the leader that removed n1 would send to it for a while
		s.nodes[k].kill()
		s.serve(t, k)
	}
	s.must(t, 1, "put", "key1", "value")
	for try := 0; try == 0 || s.nodes[0].logged("becomes leader"); try++ { // a busy machine may call too late
		require.Less(t, try, 5, "the node founds a cluster")
		s.wipe(t, 0)
		s.serve(t, 0)
		eventually(t, "the node decides", func() bool {
			return slices.ContainsFunc([]string{"founds no cluster", "becomes leader"}, s.nodes[0].logged)
		})
	}
	s.notReady(t, 0, "if it was removed from a running cluster, run: raftd member add n1;")
	s.must(t, 1, "member", "add", "n1")
	require.Equal(t, "value\n", s.must(t, 0, "get", "key1"))
}
