package group

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

func TestGroupWithOmittedID(t *testing.T) {
	for other, want := range map[string]string{"b": "default", "7": "0", "default": "default_"} {
		plan, err := census(raftRun{leader: 1, term: 1, writes: true}, raftRun{field: other, leader: 2, term: 1}).Plan()
		require.NoError(t, err)
		require.Equal(t, Plan{Primary: want, Others: []string{other}, Default: want}, plan)

		r := Router{Plan: plan}
		named, unnamed := wire.Message{Kind: wire.VoteReply, Group: other}, wire.Message{Kind: wire.VoteReply}
		require.NoError(t, r.Route(0, &named))
		require.NoError(t, r.Route(0, &unnamed))
		require.Equal(t, [2]bool{true, false}, [2]bool{named.Secondary, unnamed.Secondary})
		require.Error(t, r.Route(0, &wire.Message{Kind: wire.VoteReply, GroupAmbiguous: true}))
	}
}

func TestOmittedIDNeedsAWholeRaft(t *testing.T) {
	without := func(c *Census, lacks func(int, wire.Kind) bool) *Census {
		for i := range c.messages {
			if lacks(i, c.messages[i].kind) {
				c.messages[i].field = ""
			}
		}
		return c
	}
	someAppends := func(i int, kind wire.Kind) bool { return kind == wire.Append && i%8 == 0 }
	plan, err := without(census(raftRun{field: "a", leader: 1, term: 1}), someAppends).Plan()
	require.NoError(t, err)
	require.Equal(t, Plan{Primary: "a", Others: []string{}}, plan)

	two := census(raftRun{leader: 1, term: 1}, raftRun{field: "b", leader: 2, term: 1})
	_, err = without(two, func(_ int, kind wire.Kind) bool { return kind.IsReply() }).Plan()
	require.ErrorIs(t, err, ErrInseparable, "no reply names its group")
}

func TestGroupThatAppearsLater(t *testing.T) {
	for first, second := range map[string]string{"": "b", "b": ""} {
		r := Router{Plan: Plan{Primary: first}}
		for _, field := range []string{first, second, first} {
			m := wire.Message{Kind: wire.Vote, Group: field}
			require.NoError(t, r.Route(0, &m))
			require.Equal(t, field != first, m.Secondary, "%q after %q", field, first)
		}
	}
}
