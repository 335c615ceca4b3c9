package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// joining returns a cluster that n1 has founded alone, with its configuration at index 1.
func joining(showsMembers bool) *cluster {
	c := newCluster()
	c.Dialect.Joins, c.Dialect.ShowsMembers, c.Dialect.Bootstrap = true, showsMembers, 1
	return c
}

// reconfigure has n1 append a configuration after prev, n2 acknowledge it, and n1 announce its commit.
func (c *cluster) reconfigure(prev int64, voters ...raftdef.NodeID) {
	m := appends(1, 2, 1, prev, 1, prev, 1)
	m.Entries[0].Configuration = true
	if c.Dialect.ShowsMembers {
		m.Entries[0].Members = &wire.Members{Voters: voters}
	}
	c.granted(m)
	c.send(appends(1, 2, 1, prev+1, 1, prev+1))
}

func TestWritesAfterJoins(t *testing.T) {
	grow := func(c *cluster) {
		c.granted(appends(1, 2, 1, 0, 0, 1, 1))
		c.reconfigure(1, 1, 2)
		c.reconfigure(2, 1, 2, 3)
	}
	// write answers a write whose entry follows prev, before or after the acknowledgement.
	write := func(c *cluster, prev int64, early bool) {
		ack := c.send(answer(c.pass(carrying(appends(1, 2, 1, prev, 1, prev, 1), "c1-1")), true))
		if !early {
			c.Delivered(c.now, ack)
		}
		c.Written(c.now, 1, "c1-1")
	}

	t.Run("early answer", func(t *testing.T) {
		c := joining(true)
		grow(c)
		c.Writing("c1-1")
		write(c, 3, true)
		require.Equal(t, []string{"answered-before-commit"}, c.codes)
	})
	t.Run("answer after the commit", func(t *testing.T) {
		c := joining(true)
		grow(c)
		c.Writing("c1-1")
		write(c, 3, false)
		require.Empty(t, c.codes)
		require.Empty(t, c.WritesGap())
		require.True(t, c.AccountsForWrites())
	})
	t.Run("write that the founder may have committed alone", func(t *testing.T) {
		c := joining(true)
		c.Writing("c2-1")
		grow(c)
		c.Written(c.now, 1, "c2-1")
		c.Writing("c1-1")
		write(c, 3, false)
		require.Empty(t, c.codes)
		require.True(t, c.FindsWrites())
		require.False(t, c.AccountsForWrites())
	})
	t.Run("cluster that has shrunk to two voters", func(t *testing.T) {
		c := joining(true)
		grow(c)
		c.reconfigure(3, 1, 2)
		c.Writing("c1-1")
		write(c, 4, true)
		require.Empty(t, c.codes)
		require.Contains(t, c.WritesGap(), "three or more voters")
	})
	t.Run("configurations that do not decode", func(t *testing.T) {
		c := joining(false)
		grow(c)
		c.Writing("c1-1")
		write(c, 3, true)
		require.Empty(t, c.codes)
		require.Contains(t, c.WritesGap(), "formed by joins")
	})
}
