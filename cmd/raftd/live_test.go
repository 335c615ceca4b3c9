//go:build unix

package main

import (
	"flag"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

var kills = flag.Int("kills", 6, "how often nodes are killed under load")

// Nodes are killed with SIGKILL under load: the leader, then all at once, then a follower. What was acknowledged is there, and what the
// clients saw is linearizable.
func TestKilledUnderLoad(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 3)
	defer c.keepLogs(t)
	cl := c.client(t)
	l := startLoad(t, c, 6)
	most := *kills
	if testing.Short() {
		most = min(most, 2)
	}
	done := 0
	for round := 0; done < most; round++ {
		l.progress(t, int64(10+round%7))
		leader := c.leader(t, cl)
		victims := []int{leader}
		switch round % 3 {
		case 1:
			victims = []int{0, 1, 2}
		case 2:
			victims[0] = (leader + 1 + round/3%2) % 3
		}
		for _, k := range victims {
			c.nodes[k].signal(syscall.SIGKILL)
		}
		if len(victims) == 1 {
			l.progress(t, 30)
		}
		for _, k := range victims {
			c.nodes[k].kill()
			c.start(t, k)
			done++
		}
	}
	l.progress(t, 30)
	t.Logf("%d SIGKILLs", done)
	l.judge(t, c)
	c.agree(t)
}

// A leader that is stopped for a while, and does not know it, serves nothing old when it goes on.
func TestPausedLeader(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 3)
	defer c.keepLogs(t)
	cl := c.client(t)
	paused := c.leader(t, cl)
	l := startLoad(t, c, 6)
	l.progress(t, 20)
	c.nodes[paused].pause(t)
	l.progress(t, 50)
	c.nodes[paused].signal(syscall.SIGCONT)
	l.progress(t, 50)
	l.judge(t, c)
	c.agree(t)
}

// Nodes are stopped in good order one after the other, and started again: a leader hands leadership over, and each exits with
// 0 and is a member as before.
func TestRollingRestart(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 3)
	defer c.keepLogs(t)
	cl := c.client(t)
	l := startLoad(t, c, 4)
	for range c.nodes {
		l.progress(t, 20)
		k := c.leader(t, cl)
		c.nodes[k].signal(syscall.SIGTERM)
		require.Equal(t, exitDone, c.nodes[k].exits(t))
		c.nodes[k].says(t, "shuts down")
		require.NotEqual(t, k, c.leader(t, cl))
		c.start(t, k)
	}
	l.progress(t, 20)
	l.judge(t, c)
	c.agree(t)
}
