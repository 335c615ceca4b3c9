package main

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"raftsim/raft/raftpb"
	"raftsim/raft/server/client"
)

// Links are cut while clients work: one between the leader and a follower, which disturbs nobody; all that lead to the leader, which
// then hears of nobody, though all hear it, and steps down; and all of the leader's, both ways. Whoever can goes on each time.
func TestCutLinks(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, "--test-control")
	r := relayed(t, c)
	for k := range c.nodes {
		c.start(t, k)
	}
	defer c.keepLogs(t)
	cl := c.client(t)
	l := startLoad(t, c, 6)
	l.progress(t, 20)

	leader, term := c.freezeElections(t, cl)
	follower := (leader + 1) % len(c.nodes)
	c.setElectionTimeout(t, cl, follower, usualElection)
	one := []link{{leader, follower}, {follower, leader}}
	r.set(true, one...)
	l.progress(t, 50)
	eventually(t, "the follower misses its leader", func() bool {
		s := c.status(t, cl)[follower]
		return s != nil && s.Leader == 0
	})
	l.progress(t, 50)
	var s *raftpb.NodeStatus
	eventually(t, "the leader responds", func() bool { s = c.status(t, cl)[leader]; return s != nil })
	if s.Role != "leader" || s.Term != term {
		t.Fatalf("a follower that cannot hear the leader deposed it: %v", s)
	}
	r.set(false, one...)
	for k := range c.nodes {
		c.setElectionTimeout(t, cl, k, usualElection)
	}
	l.progress(t, 20)

	for _, bothWays := range []bool{false, true} {
		leader = c.leader(t, cl)
		var links []link
		for k := range c.nodes {
			if k == leader {
				continue
			}
			if links = append(links, link{k, leader}); bothWays {
				links = append(links, link{leader, k})
			}
		}
		r.set(true, links...)
		eventually(t, "the leader gives up", func() bool { s := c.status(t, cl)[leader]; return s != nil && s.Role != "leader" })
		if l.progress(t, 50); c.leader(t, cl) == leader {
			t.Fatal("a node leads that hears of nobody")
		}
		r.set(false, links...)
		l.progress(t, 20)
	}
	l.judge(t, c)
	c.agree(t)
}

// usualElection is the minimum election timeout with which nodes start.
const usualElection = 300 * time.Millisecond

// setElectionTimeout gives node k timeouts between least and twice that. The node needs --test-control.
func (c *cluster) setElectionTimeout(t *testing.T, cl *client.Client, k int, least time.Duration) {
	t.Helper()
	conn, err := cl.Conn(c.addresses[k])
	require.NoError(t, err)
	timeouts := &raftpb.Timeouts{ElectionMin: int64(least), ElectionMax: int64(2 * least)}
	_, err = raftpb.NewControlClient(conn).SetTimeouts(soon(t), timeouts, grpc.WaitForReady(true))
	require.NoError(t, err)
}

// freezeElections waits until all nodes follow one leader, and stops their election timers, so that a stall of the
// machine cannot depose it. It returns the leader's place and term.
func (c *cluster) freezeElections(t *testing.T, cl *client.Client) (leader int, term uint64) {
	t.Helper()
	agreeWith := func(timeout time.Duration) bool {
		for k := range c.nodes {
			c.setElectionTimeout(t, cl, k, timeout)
		}
		all := c.status(t, cl)
		leader, term = int(all[0].GetLeader())-1, all[0].GetTerm()
		return !slices.ContainsFunc(all, func(s *raftpb.NodeStatus) bool {
			return s.GetLeader() == 0 || s.GetLeader() != all[0].GetLeader() || s.GetTerm() != term
		})
	}
	eventually(t, "all nodes follow one leader", func() bool { return agreeWith(usualElection) && agreeWith(time.Hour) })
	return leader, term
}
