package server

import (
	"maps"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
)

// Somebody starts another node of a member's name, with an empty folder. The others are told where it is, and then by the member
// that this is not the member.
func TestAMemberDefendsItsAddress(t *testing.T) {
	t.Parallel()
	nodes := runCluster(t, 3, nil)
	require.NoError(t, clientOf(t, nodes...).Session().Put(within(t), "key", "value"))
	agree(t, nodes...)
	cfg := nodes[0].cfg
	cfg.Data, cfg.Listen = filepath.Join(t.TempDir(), "empty"), addresses(t, 1)[0]
	cfg.Peers = maps.Clone(cfg.Peers)
	cfg.Peers[1] = cfg.Listen
	other := run(t, cfg)
	eventually(t, "the member hears of it",
		func() bool { return nodes[0].hasSaid("Node n1 corrects its advertised address from " + cfg.Listen) })
	eventually(t, "the others know better", func() bool {
		return nodes[1].book.address(1, 0) == nodes[0].Addr() && nodes[2].book.address(1, 0) == nodes[0].Addr()
	})
	require.False(t, other.hasSaid("Node n1 corrects its advertised address from"))
	require.NotEqual(t, raft.FirstIncarnation, other.view.get().incarnation)
}
