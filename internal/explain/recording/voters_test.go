package recording

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
)

func members(ids ...raftdef.NodeID) (all []raftdef.Member) {
	for _, id := range ids {
		all = append(all, raftdef.Member{ID: id, Incarnation: raftdef.FirstIncarnation})
	}
	return all
}

// runWith returns a run of five nodes, of which n1 to n3 are the committed voters.
func runWith(ofFirst nodeMembership) *Run {
	r := &Run{memberships: []membership{{config: &raftdef.Configuration{Voters: members(1, 2, 3)}}}}
	for id := range raftdef.NodeID(5) {
		r.Nodes = append(r.Nodes, newTrack(id+1))
	}
	r.Nodes[0].memberships = []nodeMembership{ofFirst}
	return r
}

func TestCount(t *testing.T) {
	grown := &raftdef.Configuration{Voters: members(1, 2, 3, 4)}
	joint := &raftdef.Configuration{Voters: members(1, 4, 5), Outgoing: members(1, 2, 3)}
	type nodes = []raftdef.NodeID
	for name, c := range map[string]struct {
		own   nodeMembership
		nodes nodes
		want  Support
	}{
		"committed":          {nodeMembership{}, nodes{1, 2}, Majority},
		"own configuration":  {nodeMembership{config: grown, reported: true}, nodes{1, 2}, Minority},
		"only the old half":  {nodeMembership{config: joint, reported: true}, nodes{1, 2, 3}, Minority},
		"only the new half":  {nodeMembership{config: joint, reported: true}, nodes{1, 4, 5}, Minority},
		"both halves":        {nodeMembership{config: joint, reported: true}, nodes{1, 2, 4}, Majority},
		"a change in doubt":  {nodeMembership{config: grown}, nodes{1, 2}, Uncertain},
		"enough either way":  {nodeMembership{config: grown}, nodes{1, 2, 3}, Majority},
		"too few either way": {nodeMembership{config: grown}, nodes{1, 4}, Minority},
		"a wiped voter":      {nodeMembership{incarnation: raftdef.FirstIncarnation + 1}, nodes{1, 2}, Minority},
	} {
		require.Equal(t, c.want, Count(runWith(c.own), 1, c.nodes, 0), name)
	}
	require.Nil(t, runWith(nodeMembership{config: grown}).VotersOf(1, 0), "a change is in doubt")
	require.Len(t, runWith(nodeMembership{config: joint, reported: true}).VotersOf(1, 0), 2)
}
