package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

// withoutIdentity is the commit of 0.13.0, the last release whose clusters have no identity.
const withoutIdentity = "4a3bc349"

// leftoverAdvice ends the report of a conflict between identities.
const leftoverAdvice = "stop the node whose data is left over, empty its data directory, and start it with --join " +
	"and a member in --peers"

// foundCluster starts the first three of n nodes as a new cluster, and writes a key.
func foundCluster(t *testing.T, n int, key string) *cluster {
	t.Helper()
	c := newCluster(t, n)
	t.Cleanup(func() { c.keepLogs(t) })
	c.found(t, key)
	return c
}

// found deletes the data of the first three nodes, starts them as a new cluster, and writes a key.
func (c *cluster) found(t *testing.T, key string) {
	t.Helper()
	c.founders = 3
	for k := range c.founders {
		c.wipe(t, k)
	}
	for k := range c.founders {
		c.start(t, k)
	}
	c.must(t, 0, "put", key, "value")
}

// wipe kills node k if it runs, and deletes its data.
func (c *cluster) wipe(t *testing.T, k int) {
	t.Helper()
	if c.nodes[k] != nil {
		c.nodes[k].kill()
	}
	require.NoError(t, os.RemoveAll(c.data(k)))
}

// startWith starts node k with further flags, which override the cluster's.
func (c *cluster) startWith(t *testing.T, k int, flags ...string) {
	t.Helper()
	usual := c.flags
	c.flags = slices.Concat(usual, flags)
	c.start(t, k)
	c.flags = usual
}

// at runs a command with node k as its only endpoint.
func (c *cluster) at(t *testing.T, k int, args ...string) said {
	t.Helper()
	return raftd(t, slices.Concat(args, []string{"--endpoints", c.addresses[k]})...)
}

// must repeats a command at node k until it succeeds, and returns its output.
func (c *cluster) must(t *testing.T, k int, args ...string) string {
	t.Helper()
	var got said
	eventually(t, strings.Join(args, " "), func() bool { got = c.at(t, k, args...); return got.code == exitDone })
	return got.out
}

// fails repeats a command at node k until it exits with code 1 and prints the reason.
func (c *cluster) fails(t *testing.T, k int, reason string, args ...string) {
	t.Helper()
	eventually(t, strings.Join(args, " ")+" fails with: "+reason, func() bool {
		got := c.at(t, k, args...)
		return got.code == exitFailed && strings.Contains(got.err, reason)
	})
}

// notReady waits until node k is not ready, and gives the reason.
func (c *cluster) notReady(t *testing.T, k int, reason string) {
	t.Helper()
	eventually(t, "the node is not ready: "+reason, func() bool {
		got := c.at(t, k, "health", "--ready")
		return got.code == exitNot && strings.Contains(got.err, reason)
	})
}

// requireIsolated checks that node k reports a conflict and serves no read.
func (c *cluster) requireIsolated(t *testing.T, k int) {
	t.Helper()
	c.nodes[k].mentions(t, "cluster conflict: ", leftoverAdvice)
	c.notReady(t, k, leftoverAdvice)
	eventually(t, "a read is refused", func() bool { // on a busy machine, it may time out instead
		code := c.at(t, k, "get", "new", "--timeout=1s").code
		require.NotEqual(t, exitDone, code)
		return code == exitFailed
	})
}

// editOwner changes the node.json of node k, which must be down, and returns the result.
func (c *cluster) editOwner(t *testing.T, k int, edit func(map[string]any)) map[string]any {
	t.Helper()
	path := filepath.Join(c.data(k), "node.json")
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	var owner map[string]any
	require.NoError(t, json.Unmarshal(text, &owner))
	if edit != nil {
		edit(owner)
		text, err = json.Marshal(owner)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(path, text, 0o600))
	}
	return owner
}

// dropIdentity kills node k, and leaves its directory as 0.13.0 would have written it.
func (c *cluster) dropIdentity(t *testing.T, k int) {
	t.Helper()
	c.nodes[k].kill()
	c.editOwner(t, k, func(owner map[string]any) { delete(owner, "identity") })
}

// requireOneIdentity waits until all nodes hold the same data, and checks that they have stored the same identity.
func (c *cluster) requireOneIdentity(t *testing.T) {
	t.Helper()
	c.agree(t)
	want := c.editOwner(t, 0, nil)["identity"]
	require.NotNil(t, want)
	for k := range c.nodes {
		eventually(t, "the node has the identity", func() bool { return c.editOwner(t, k, nil)["identity"] == want })
	}
}

// trialCluster returns a running cluster to which n4 was added.
func trialCluster(t *testing.T) *cluster {
	t.Helper()
	c := foundCluster(t, 4, "old")
	c.startWith(t, 3, "--join")
	c.must(t, 3, "health", "--ready")
	return c
}

func TestLeftoverNodeIsRefused(t *testing.T) {
	t.Parallel()
	for _, legacy := range []bool{false, true} {
		t.Run(fmt.Sprintf("directory of 0.13=%t", legacy), func(t *testing.T) {
			t.Parallel()
			c := trialCluster(t)
			c.nodes[3].kill()
			if legacy {
				c.dropIdentity(t, 3)
			}
			c.found(t, "new")
			c.startWith(t, 3, "--join")
			c.requireIsolated(t, 3)
			c.fails(t, 0, leftoverAdvice, "member", "add", "n4="+c.addresses[3])
			require.NotContains(t, c.must(t, 0, "status"), "n4")

			c.wipe(t, 3)
			c.startWith(t, 3, "--join")
			c.must(t, 3, "health", "--ready")
			c.requireOneIdentity(t)
		})
	}
}

func TestLeftoverNodeAddedBeforeItStartsNeverVotes(t *testing.T) {
	t.Parallel()
	c := trialCluster(t)
	c.nodes[3].kill()
	c.found(t, "new")
	c.must(t, 0, "member", "add", "n4="+c.addresses[3], "--no-wait")
	c.startWith(t, 3, "--join")
	c.requireIsolated(t, 3)
	c.fails(t, 0, leftoverAdvice, "status")
	require.Regexp(t, `n4 +\S+ +learner`, c.at(t, 0, "status").out)
}

func TestNodeOfItsOwnClusterNeverVotes(t *testing.T) {
	t.Parallel()
	c := foundCluster(t, 4, "new")
	c.startWith(t, 3, c.peersFlag(3))
	c.must(t, 3, "health", "--ready")
	c.nodes[3].kill()
	c.must(t, 0, "member", "add", "n4="+c.addresses[3], "--no-wait")
	c.startWith(t, 3, c.peersFlag(3))
	c.nodes[3].mentions(t, "cluster conflict: ", leftoverAdvice)
	c.fails(t, 0, leftoverAdvice, "member", "add", "n4")
	c.fails(t, 0, leftoverAdvice, "status")
	require.Regexp(t, `n4 +\S+ +learner`, c.at(t, 0, "status").out)
}

func TestMemberRestoredFromAnotherClusterServesNothing(t *testing.T) {
	t.Parallel()
	c := foundCluster(t, 3, "old")
	c.agree(t)
	c.nodes[2].kill()
	backup := filepath.Join(c.dir, "backup")
	require.NoError(t, os.Rename(c.data(2), backup))
	c.found(t, "new")
	c.agree(t)
	c.wipe(t, 2)
	require.NoError(t, os.Rename(backup, c.data(2)))
	c.start(t, 2)
	c.requireIsolated(t, 2)
	c.fails(t, 0, leftoverAdvice, "status")
	all := strings.Join([]string{c.addresses[2], c.addresses[1], c.addresses[0]}, ",")
	require.Equal(t, "value\n", raftd(t, "get", "new", "--endpoints", all, "--timeout", patience.String()).out)

	c.nodes[1].kill()
	require.NotEqual(t, exitDone, c.at(t, 0, "put", "new", "lost", "--timeout=2s").code, "n3 does not count")
}

func TestOldNodeLeftRunningIsIgnored(t *testing.T) {
	t.Parallel()
	c := trialCluster(t)
	c.flags = []string{"--election-timeout=2s..3s"} // n4 campaigns first
	c.found(t, "new")
	c.requireIsolated(t, 3)
	require.Empty(t, strings.TrimSpace(c.must(t, 0, "get", "old")))
	require.NotContains(t, c.must(t, 0, "status"), "n4")
}

func TestClientRefusesTwoClustersWithOneName(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2)
	for k, address := range c.addresses {
		startNode(t, "--id=n1", "--data", c.data(k), "--listen", address, "--peers", "n1="+address)
		c.must(t, k, "put", "key", address)
	}
	for _, args := range [][]string{{"get", "key"}, {"get", "key", "--cluster=raftd"}, {"status"}} {
		// A node that is slow to respond is not counted, so a busy machine may need another try.
		eventually(t, "the conflict is reported", func() bool {
			got := raftd(t, append(args, "--endpoints", strings.Join(c.addresses, ","))...)
			return got.code == exitFailed && strings.Contains(got.err, `different clusters that are both named "raftd"`)
		})
	}
	for k, address := range c.addresses { // the advice: ask each endpoint alone, and list the nodes of one cluster
		require.Contains(t, c.must(t, k, "status"), address)
		require.Equal(t, address+"\n", c.must(t, k, "get", "key"))
	}
}

func TestEmptyNodeWithoutJoinIsAddedByName(t *testing.T) {
	t.Parallel()
	c := foundCluster(t, 4, "new")
	c.founders = 4
	c.start(t, 3)
	c.notReady(t, 3, "founded without it; to join that cluster, run: raftd member add n4")
	c.must(t, 0, "member", "add", "n4")
	c.requireOneIdentity(t)

	c.must(t, 0, "member", "remove", "n4")
	c.must(t, 0, "member", "add", "n4")
	require.Equal(t, "value\n", c.must(t, 3, "get", "new"))
}

// Only status can tell two clusters of 0.13.0 apart.
func TestStatusReportsDifferentReplicas(t *testing.T) {
	t.Parallel()
	// A single node wins term 1, so the logs of two such clusters match by index and term.
	c := newCluster(t, 2)
	defer c.keepLogs(t)
	for k, writes := range []int{5, 1} {
		name := fmt.Sprint("n", k+1)
		c.nodes[k] = startNode(t, "--id", name, "--data", c.data(k), "--listen", c.addresses[k],
			"--peers", name+"="+c.addresses[k])
		for range writes {
			c.must(t, k, "put", name, "value")
		}
		c.dropIdentity(t, k)
	}
	c.start(t, 0)
	c.must(t, 0, "member", "add", "n2="+c.addresses[1], "--learner")
	c.startWith(t, 1, "--election-timeout=1h..2h")
	c.fails(t, 0, "n1 and n2 have different data at entry", "status")

	c.fails(t, 0, "empty the data directories of the others, and start them with --join and a member in --peers", "status")
	c.wipe(t, 1)
	c.startWith(t, 1, "--join")
	c.must(t, 1, "health", "--ready")
	c.agree(t)
	c.must(t, 0, "status")
}

func TestStatusSucceedsUnderLoad(t *testing.T) {
	t.Parallel()
	c := foundCluster(t, 3, "new")
	l := startLoad(t, c, 4)
	for round := range 100 {
		if round == 50 { // n3 restarts from a snapshot, and receives another
			c.nodes[2].kill()
			l.progress(t, 600)
			c.start(t, 2)
		}
		l.progress(t, 1)
		got := c.at(t, 0, "status", "--timeout", patience.String())
		require.Equal(t, exitDone, got.code, got.err)
	}
	l.judge(t, c)
}

// interruptFounding founds clusters, and restarts nodes at random moments of each founding.
func interruptFounding(t *testing.T, rounds int, prepare func(*testing.T, *cluster) (crash func(k int))) {
	t.Helper()
	for round := range rounds {
		t.Run(fmt.Sprint(round), func(t *testing.T) {
			c := newCluster(t, 3)
			crash := prepare(t, c)
			defer c.keepLogs(t)
			rng := rand.New(rand.NewPCG(uint64(round), 1))
			for k := range c.nodes {
				c.start(t, k)
			}
			for range 6 {
				time.Sleep(time.Duration(rng.IntN(20<<rng.IntN(5))) * time.Millisecond)
				k := rng.IntN(len(c.nodes))
				crash(k)
				c.start(t, k)
			}
			c.must(t, 0, "put", "key", "value")
			for k := range c.nodes {
				c.must(t, k, "health", "--ready")
			}
			c.requireOneIdentity(t)
		})
	}
}

func TestFoundingSurvivesKills(t *testing.T) {
	t.Parallel()
	interruptFounding(t, 4, func(_ *testing.T, c *cluster) func(int) {
		return func(k int) { c.nodes[k].kill() }
	})
}

func TestRollbackTo013AndUpgradeAgain(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	old := buildRelease(t, withoutIdentity)
	roll := func(c *cluster, l *load, program string, nodes int) {
		c.program = program
		for k := range nodes {
			c.nodes[k].kill()
			if k < c.founders {
				c.start(t, k)
			} else {
				c.startWith(t, k, "--join")
			}
			c.must(t, k, "health", "--ready")
			l.progress(t, 20)
		}
	}
	c := foundCluster(t, 5, "new")
	l := startLoad(t, c, 2)
	roll(c, l, old, 3)
	// A voter, a learner and a wiped initial member join while no process stores the identity.
	c.must(t, 0, "member", "add", "n5="+c.addresses[4], "--learner")
	c.startWith(t, 3, "--join")
	c.startWith(t, 4, "--join")
	c.must(t, 3, "health", "--ready")
	c.must(t, 4, "health", "--ready")
	c.wipe(t, 0)
	c.start(t, 0)
	c.must(t, 1, "member", "add", "n1")
	roll(c, l, "", 5)
	l.judge(t, c)
	c.requireOneIdentity(t)
	for _, n := range c.nodes {
		n.kill()
		require.NotContains(t, strings.Join(n.lines, "\n"), "cluster conflict")
	}

	for oldNode := range 3 {
		c = newCluster(t, 3)
		c.founders = 3
		for k := range c.nodes {
			c.program = ""
			if k == oldNode {
				c.program = old
			}
			c.start(t, k)
		}
		l = startLoad(t, c, 1)
		l.progress(t, 20)
		roll(c, l, "", 3)
		l.judge(t, c)
		c.agree(t)
	}
}
