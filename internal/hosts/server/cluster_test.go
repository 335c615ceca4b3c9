package server

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
)

func founded(voters ...raftdef.NodeID) *cluster {
	c := newCluster()
	c.booted(1, raftdef.FirstIncarnation, voters)
	return c
}

// complete carries out a change and returns its steps.
func complete(c *cluster, change *raftdef.Change) (steps []status) {
	for m := c.begin(change, addingLearner); m != nil; m = c.begin(change, addingLearner) {
		steps = append(steps, m.status)
		c.confirm(m)
	}
	return steps
}

func TestReplacementJoinsBeforeTheOldMemberLeaves(t *testing.T) {
	c := founded(1, 2, 3)
	steps := complete(c, &raftdef.Change{Join: []raftdef.NodeID{4}, Remove: []raftdef.NodeID{1}})
	require.Equal(t, []status{addingLearner, promoting, removing}, steps)
	require.Equal(t, []raftdef.NodeID{2, 3, 4}, c.confirmed.IDs(nil))
}

func TestWipedMemberIsRemovedAndAddedAgain(t *testing.T) {
	c := founded(1, 2, 3)
	c.booted(2, 2, nil)
	require.Equal(t, []status{removing, addingLearner, promoting}, complete(c, &raftdef.Change{Join: []raftdef.NodeID{2}}))
	require.EqualValues(t, 2, c.confirmed.Voters[1].Incarnation)
}

func TestUnconfirmedChangeIsFinishedFirst(t *testing.T) {
	c := founded(1, 2, 3)
	c.begin(&raftdef.Change{Remove: []raftdef.NodeID{3}}, addingLearner)
	require.True(t, c.confirmed.Voter(3))
	require.False(t, c.proposed.Voter(3))
	require.Equal(t, []status{removing, addingLearner}, complete(c, &raftdef.Change{Learn: []raftdef.NodeID{4}}))
}

func TestLastVoterIsNotRemoved(t *testing.T) {
	require.Empty(t, complete(founded(1), &raftdef.Change{Remove: []raftdef.NodeID{1}}))
}
