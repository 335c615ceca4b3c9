package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
)

// commitWith has a leader replicate the entry after prev to some nodes, and announce its commit.
func (c *cluster) commitWith(leader raftdef.NodeID, term, prev int64, marked bool, followers ...raftdef.NodeID) {
	for _, id := range followers {
		m := appends(leader, id, term, 0, 0, prev, make([]int64, prev+1)...)
		for i := range m.Entries {
			m.Entries[i].Term = 1
		}
		m.Entries[prev].Term, m.Entries[prev].Configuration = term, marked
		c.granted(m)
	}
	c.send(appends(leader, followers[0], term, prev+1, term, prev+1))
}

// changed returns a cluster whose leader n1 has committed a requested change, which does not decode, at index 3.
func changed(id raftdef.NodeID, votes, confirmed bool) *cluster {
	c := newCluster()
	c.replicated()
	c.ChangeRequested(id, votes)
	c.commitWith(1, 1, 2, true, 2, 3)
	if confirmed {
		c.ChangeCommitted(id, votes, 1)
	}
	c.send(appends(1, 2, 1, 3, 1, 3))
	return c
}

func TestCommitsAfterAHiddenChange(t *testing.T) {
	for name, test := range map[string]struct {
		id               raftdef.NodeID
		votes, confirmed bool
		followers        []raftdef.NodeID
		fails            bool
	}{
		"old majority during a join":    {4, true, false, []raftdef.NodeID{2}, false},
		"only the joiner":               {4, true, false, []raftdef.NodeID{4}, true},
		"old majority after a join":     {4, true, true, []raftdef.NodeID{2}, true},
		"new majority after a join":     {4, true, true, []raftdef.NodeID{2, 4}, false},
		"learner":                       {4, false, true, []raftdef.NodeID{4}, true},
		"majority beside a learner":     {4, false, true, []raftdef.NodeID{2}, false},
		"node that may be removed":      {3, false, false, []raftdef.NodeID{3}, false},
		"removed node":                  {3, false, true, []raftdef.NodeID{3}, true},
		"removed leader and one of two": {1, false, true, []raftdef.NodeID{3}, true},
	} {
		t.Run(name, func(t *testing.T) {
			c := changed(test.id, test.votes, test.confirmed)
			c.commitWith(1, 1, 3, false, test.followers...)
			require.True(t, c.QuorumsChecked())
			requireCode(t, c, "not-acknowledged", test.fails)
		})
	}
}

func requireCode(t *testing.T, c *cluster, code string, fails bool) {
	t.Helper()
	if fails {
		require.Equal(t, []string{code}, c.codes)
	} else {
		require.Empty(t, c.codes)
	}
}

func TestCandidateIsBoundByTheCommitThatItKnows(t *testing.T) {
	for _, history := range []string{"not told", "told", "restarted"} {
		c, last := changed(4, true, true), int64(3)
		if history != "not told" {
			c.commitWith(1, 1, 3, false, 2, 3)
			last++
		}
		if history == "restarted" {
			c.restart(2)
		}
		c.granted(ask(2, 3, 2, last, 1))
		c.send(appends(2, 3, 2, last, 1, 0))
		requireCode(t, c, "minority-leader", history == "told")
	}
}

func TestRequestsThatDoNotAccountForTheVoters(t *testing.T) {
	c := changed(4, true, true)
	c.commitWith(1, 1, 3, true, 2)
	require.False(t, c.QuorumsChecked(), "an unrequested configuration")
	require.Empty(t, c.codes)

	c = changed(3, false, true)
	c.ChangeRequested(2, false)
	require.False(t, c.QuorumsChecked(), "a sole voter")
}

func TestQuorumsAfterJoins(t *testing.T) {
	for _, decoded := range []bool{false, true} {
		formed := func() *cluster {
			c := joining(decoded)
			c.granted(appends(1, 2, 1, 0, 0, 1, 1))
			c.reconfigure(1, 1, 2)
			c.reconfigure(2, 1, 2, 3)
			c.Formed()
			require.Equal(t, decoded, c.QuorumsChecked())
			c.commitWith(1, 1, 3, false, 2, 3)
			require.True(t, c.QuorumsChecked())
			return c
		}
		c := formed()
		c.send(appends(2, 3, 2, 4, 1, 0))
		requireCode(t, c, "minority-leader", true)

		for _, everywhere := range []bool{false, true} {
			c = formed()
			c.pass(appends(1, 2, 1, 4, 1, 4, 1))
			c.granted(ask(2, 1, 2, 5, 1))
			c.granted(appends(2, 1, 2, 4, 1, 4, 1))
			if everywhere {
				c.granted(appends(2, 3, 2, 4, 1, 4, 1))
			}
			c.send(appends(2, 1, 2, 5, 1, 5))
			requireCode(t, c, "earlier-term", !everywhere)
		}
	}
}
