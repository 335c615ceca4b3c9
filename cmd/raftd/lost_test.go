package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
	"raftsim/raft/raftpb"
	"raftsim/raft/wal"
)

// segments are the files of a node's log.
func (c *cluster) segments(t *testing.T, k int) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(c.data(k), "log", "*.wal"))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	return files
}

// stop ends a node in good order.
func (c *cluster) stop(t *testing.T, k int) {
	t.Helper()
	c.nodes[k].signal(syscall.SIGTERM)
	require.Equal(t, exitDone, c.nodes[k].exits(t))
}

// written is a cluster with something in every log, and a follower of it.
func written(t *testing.T, flags ...string) (*cluster, int) {
	t.Helper()
	c := startCluster(t, 3, flags...)
	t.Cleanup(func() { c.keepLogs(t) })
	cl := c.client(t)
	for k := range 40 {
		require.NoError(t, cl.Session().Put(t.Context(), fmt.Sprintf("key%d", k), "value"))
	}
	c.agree(t)
	return c, (c.leader(t, cl) + 1) % 3
}

// replace does what a node that has less than it acknowledged says is to be done.
func (c *cluster) replace(t *testing.T, k int) {
	t.Helper()
	name := fmt.Sprintf("n%d", k+1)
	said := c.nodes[k].errors.String()
	require.Contains(t, said, name+" has lost acknowledged entries: wipe it and add it again")
	require.Contains(t, said, wipeAdvice(c.data(k)))
	require.NoError(t, os.RemoveAll(c.data(k)))
	c.startWith(t, k, "--join")
	c.must(t, k, "health", "--ready")
	c.agree(t)
}

// A log that has lost its end, or all of it, while the node was down is not taken for one that a crash has torn.
func TestALogThatHasLessThanWasAcknowledged(t *testing.T) {
	t.Parallel()
	for what, lose := range map[string]func(t *testing.T, c *cluster, k int){
		"cut to a third": func(t *testing.T, c *cluster, k int) {
			newest := slices.Max(c.segments(t, k))
			data, err := os.ReadFile(newest)
			require.NoError(t, err)
			require.NoError(t, os.Truncate(newest, int64(wal.Written(filepath.Base(newest), data)/3)))
		},
		"no files": func(t *testing.T, c *cluster, k int) {
			for _, f := range c.segments(t, k) {
				require.NoError(t, os.Remove(f))
			}
		},
	} {
		t.Run(what, func(t *testing.T) {
			c, k := written(t)
			c.stop(t, k)
			lose(t, c, k)
			for range 2 {
				c.start(t, k)
				require.Equal(t, exitFailed, c.nodes[k].exits(t))
			}
			c.replace(t, k)
		})
	}
}

// An older copy of a whole folder says nothing of what is missing. The leader knows, and has the node end, for good.
func TestAnOlderCopyOfAFolder(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	c, k := written(t, "--election-timeout", "3s..4s") // so that a busy machine deposes nobody: only a leader knows
	c.stop(t, k)
	older := filepath.Join(c.dir, "older")
	require.NoError(t, os.CopyFS(older, os.DirFS(c.data(k))))
	c.start(t, k)
	cl := c.client(t)
	for range 10 {
		require.NoError(t, cl.Session().Put(t.Context(), "key", "later"))
	}
	c.agree(t)
	leader := c.leader(t, cl)
	require.NotEqual(t, k, leader)
	c.stop(t, k)
	// With the latest marks, it is like a copy that was taken since they were sent.
	require.NoError(t, os.Rename(filepath.Join(c.data(k), "marks"), filepath.Join(older, "marks")))
	require.NoError(t, os.RemoveAll(c.data(k)))
	require.NoError(t, os.Rename(older, c.data(k)))
	c.start(t, k)
	require.Equal(t, exitFailed, c.nodes[k].exits(t))
	c.nodes[leader].says(t, fmt.Sprintf("refuses AppendEntriesReply of Node n%d: raft: "+
		"the node has lost acknowledged entries: wipe it and add it again", k+1))
	c.nodes[k].errors.Reset()
	c.start(t, k)
	require.Equal(t, exitFailed, c.nodes[k].exits(t))
	require.Empty(t, c.nodes[k].lines, "it does not begin")
	c.replace(t, k)
	for _, n := range c.status(t, c.client(t)) { // cl may still be backing off from the restarted node
		require.Equal(t, raftpb.Membership_MEMBERSHIP_VOTER, n.Membership)
	}
}

// A node whose folder is gone goes by a member's name and is none. It is not ready, and both it and the others say why and what to type.
func TestAWipedNodeIsNotReady(t *testing.T) {
	t.Parallel()
	c, k := written(t)
	name, at := fmt.Sprintf("n%d", k+1), strings.Join(c.addresses, ",")
	ready := func() said { return raftd(t, "health", "--ready", "--endpoints", c.addresses[k]) }
	eventually(t, "it is ready", func() bool { return ready().code == exitDone })
	c.stop(t, k)
	require.NoError(t, os.RemoveAll(c.data(k)))
	c.start(t, k)
	cl := c.client(t)
	eventually(t, "it knows a leader", func() bool { s := c.status(t, cl)[k]; return s != nil && s.Leader != 0 })
	says := "raftd: " + name + ": it has lost its data and cannot vote, so the cluster tolerates fewer failures; run: " +
		"raftd member add " + name + "\n"
	require.Equal(t, said{exitNot, "not well\n", says}, ready())
	got := raftd(t, "status", "--endpoints", at)
	require.Equal(t, exitDone, got.code)
	require.Equal(t, says, got.err)
	require.Regexp(t, name+` +127\S+ +wiped `, got.out)

	got = raftd(t, "member", "add", name, "--endpoints", at)
	require.Equal(t, exitDone, got.code, got.err)
	eventually(t, "it is ready again", func() bool { return ready().code == exitDone })
	require.Empty(t, raftd(t, "status", "--endpoints", at).err)
}

// Somebody removes or moves a node's data while it runs. What it acknowledges from then on would be lost, so it ends. A folder that is
// put back is as good as it was.
func TestALogThatIsTakenAwayFromARunningNode(t *testing.T) {
	t.Parallel()
	c, k := written(t)
	name := fmt.Sprintf("n%d", k+1)
	ends := func() {
		t.Helper()
		require.Equal(t, exitFailed, c.nodes[k].exits(t))
		require.Contains(t, c.nodes[k].errors.String(), "node "+name+" cannot continue: its log was moved or deleted")
	}
	require.NoError(t, os.Rename(c.data(k), c.data(k)+".moved"))
	ends()
	require.NoError(t, os.RemoveAll(c.data(k))) // it may have written where its folder was
	require.NoError(t, os.Rename(c.data(k)+".moved", c.data(k)))
	c.start(t, k)
	c.agree(t)

	require.NoError(t, os.RemoveAll(filepath.Join(c.data(k), "log")))
	ends()
	c.start(t, k)
	require.Equal(t, exitFailed, c.nodes[k].exits(t))
	c.replace(t, k)
}

// Bytes of a log or of a snapshot are damaged. The node says which, and what to type.
func TestADamagedFileIsNamed(t *testing.T) {
	t.Parallel()
	c, k := written(t)
	got := raftd(t, "snapshot", "--endpoints", c.addresses[k])
	require.Equal(t, exitDone, got.code, got.err)
	for _, kind := range []string{"*.snap", "*.wal"} {
		c.stop(t, k)
		files, err := filepath.Glob(filepath.Join(c.data(k), "log", kind))
		require.NoError(t, err)
		require.Len(t, files, 1)
		whole, err := os.ReadFile(files[0])
		require.NoError(t, err)
		damaged := slices.Clone(whole)
		damaged[500] ^= 1
		require.NoError(t, os.WriteFile(files[0], damaged, 0o600))
		c.start(t, k)
		require.Equal(t, exitFailed, c.nodes[k].exits(t))
		require.Contains(t, c.nodes[k].errors.String(), filepath.Base(files[0])+" is corrupt")
		require.Contains(t, c.nodes[k].errors.String(), wipeAdvice(c.data(k)))
		require.NoError(t, os.WriteFile(files[0], whole, 0o600))
		c.start(t, k)
		c.agree(t)
	}
}
