package server

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
)

func founded(voters ...raft.NodeID) *cluster {
	c := newCluster()
	c.booted(1, raft.FirstIncarnation, voters)
	return c
}

// complete carries out a change and returns its steps.
func complete(c *cluster, change *raft.Change) (steps []status) {
	for m := c.begin(change, addingLearner); m != nil; m = c.begin(change, addingLearner) {
		steps = append(steps, m.status)
		c.confirm(m)
	}
	return steps
}

func TestReplacementJoinsBeforeTheOldMemberLeaves(t *testing.T) {
	c := founded(1, 2, 3)
	steps := complete(c, &raft.Change{Join: []raft.NodeID{4}, Remove: []raft.NodeID{1}})
	require.Equal(t, []status{addingLearner, promoting, removing}, steps)
	require.Equal(t, []raft.NodeID{2, 3, 4}, c.confirmed.IDs(nil))
}

func TestWipedMemberIsRemovedAndAddedAgain(t *testing.T) {
	c := founded(1, 2, 3)
	c.booted(2, 2, nil)
	require.Equal(t, []status{removing, addingLearner, promoting}, complete(c, &raft.Change{Join: []raft.NodeID{2}}))
	require.EqualValues(t, 2, c.confirmed.Voters[1].Incarnation)
}

func TestUnconfirmedChangeIsFinishedFirst(t *testing.T) {
	c := founded(1, 2, 3)
	c.begin(&raft.Change{Remove: []raft.NodeID{3}}, addingLearner)
	require.True(t, c.confirmed.Voter(3))
	require.False(t, c.proposed.Voter(3))
	require.Equal(t, []status{removing, addingLearner}, complete(c, &raft.Change{Learn: []raft.NodeID{4}}))
}

func TestLastVoterIsNotRemoved(t *testing.T) {
	require.Empty(t, complete(founded(1), &raft.Change{Remove: []raft.NodeID{1}}))
}
