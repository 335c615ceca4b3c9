package server

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftpb"
)

func TestOriginalHasTheSameIdentityOrReportsNone(t *testing.T) {
	for _, c := range []struct {
		own, reported identity
		want          bool
	}{
		{7, 7, true}, {7, 8, false}, {7, noIdentity, true},
		{noIdentity, noIdentity, true}, {noIdentity, 7, false},
		{legacyIdentity, noIdentity, true}, {legacyIdentity, 7, false},
	} {
		s := &Server{folder: &folder{owner: owner{Identity: c.own}}, advertised: "here:1"}
		for _, n := range []*raftpb.NodeStatus{{LastIndex: 1}, {Role: roleStarting, LogBytes: 1}} {
			require.Equal(t, c.want, s.isOriginal(n, c.reported), "%+v, %v", c, n)
		}
	}
}

// Two clusters of one that swap addresses ask each other while both are starting.
func TestStartingNodeReportsItsStoredIdentity(t *testing.T) {
	t.Parallel()
	n := leaderOf(t, runCluster(t, 1, nil)...)
	n.end()
	s, err := New(n.cfg)
	require.NoError(t, err)
	defer s.close()
	s.serve()
	status, id := s.probe(within(t), s.cfg.ID, s.Addr())
	require.Equal(t, roleStarting, status.GetRole())
	require.Equal(t, n.identity(), id)
}
