package main

import (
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
		n.requireExit(t, "node n1 is already running at "+s.addresses[0], "stop it and copy its directory again")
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
	n := startNode(t, "--id=n1", "--data", moved, "--listen", address, "--peers", "n1="+address)
	n.says(t, "serves cluster raftd on "+address)
}
