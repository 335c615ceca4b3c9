package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft/server/client"
)

// smallDisk mounts a disk of so many bytes on a folder, until the end of the test. Where that is not permitted the test is skipped.
func smallDisk(t *testing.T, dir, size string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(dir, 0o700))
	if out, err := exec.Command("mount", "-t", "tmpfs", "-o", "size="+size, "raftd-test", dir).CombinedOutput(); err != nil {
		t.Skipf("skipped: a small disk cannot be mounted here, which takes root: %v: %s", err, out)
	}
	t.Cleanup(func() {
		if out, err := exec.Command("umount", "-l", dir).CombinedOutput(); err != nil {
			t.Errorf("%s stays mounted: %v: %s", dir, err, out)
		}
	})
}

// fillDisk writes a file until no byte more has room.
func fillDisk(t *testing.T, path string) {
	t.Helper()
	f, err := os.Create(path)
	require.NoError(t, err)
	defer f.Close()
	for size := 64 << 10; size > 0; {
		if n, err := f.Write(make([]byte, size)); err != nil {
			require.ErrorIs(t, err, syscall.ENOSPC)
			if n == 0 {
				size /= 2
			}
		}
	}
}

// fill writes until a node has ended: its log has some room of its own, also on a full disk.
func fill(t *testing.T, cl *client.Client, n *node) {
	t.Helper()
	for until := time.Now().Add(patience); time.Now().Before(until); {
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
		_ = cl.Session().Put(ctx, "large", strings.Repeat("x", 64<<10)) // nobody may be left to take it
		cancel()
		select {
		case <-n.ended:
			return
		default:
		}
	}
}

// agreeSoon waits until a node has nearly all that the others have.
func (c *cluster) agreeSoon(t *testing.T, k int) {
	t.Helper()
	cl := c.client(t)
	eventually(t, "the node has caught up", func() bool {
		all := c.status(t, cl)
		for _, n := range all {
			if n == nil || all[k] == nil || all[k].Applied+1000 < n.Applied || all[k].Applied == 0 {
				return false
			}
		}
		return true
	})
}

// The disk of the leader fills up under load: it ends with an error that says so, and takes no more; the others go on. Once there is
// room it is back with all it promised. Then the same befalls a
// majority, and nothing is acknowledged before there is room for it.
func TestFullDisk(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	for k := range c.nodes {
		smallDisk(t, c.data(k), "24m")
	}
	for k := range c.nodes {
		c.start(t, k)
	}
	defer func() { // before the disks go
		for _, n := range c.nodes {
			n.kill()
		}
	}()
	defer c.keepLogs(t)
	full := func(k int) string { return filepath.Join(c.data(k), "full") }
	cl := c.client(t)
	endsFull := func(k int) {
		t.Helper()
		fill(t, cl, c.nodes[k])
		require.Equal(t, exitFailed, c.nodes[k].exits(t))
		require.Contains(t, c.nodes[k].errors.String(), "no space left on device")
		require.Contains(t, c.nodes[k].errors.String(), "then start the node again")
	}
	leader := c.leader(t, cl)
	l := startLoad(t, c, 6)
	l.progress(t, 50)

	fillDisk(t, full(leader))
	endsFull(leader)
	l.progress(t, 50)
	c.start(t, leader) // where it ends again, or waits for room for the snapshot that it needs by now
	l.progress(t, 20)
	c.nodes[leader].kill()
	require.NoError(t, os.Remove(full(leader)))
	c.start(t, leader)
	l.progress(t, 50)
	c.agreeSoon(t, leader)

	others := []int{(leader + 1) % 3, (leader + 2) % 3}
	for _, k := range others {
		fillDisk(t, full(k))
	}
	for _, k := range others {
		endsFull(k)
	}
	for _, k := range others {
		require.NoError(t, os.Remove(full(k)))
		c.start(t, k)
	}
	l.progress(t, 50)
	l.judge(t, c)
	c.agree(t)
}

// A snapshot that does not fit ends no node: each goes on with its log, says so, and takes one once there is room.
func TestASnapshotThatDoesNotFit(t *testing.T) {
	t.Parallel()
	// The snapshot is due near the last write. An earlier one might fit, or compete with the log for the free space.
	c := newCluster(t, 3, "--snapshot-every", "80")
	for k := range c.nodes {
		smallDisk(t, c.data(k), "8m")
	}
	for k := range c.nodes {
		c.start(t, k)
	}
	defer func() { // before the disks go
		for _, n := range c.nodes {
			n.kill()
		}
	}()
	defer c.keepLogs(t)
	s := c.client(t).Session()
	for k := range 80 { // 5 MiB, with the log twice that
		require.NoError(t, s.Put(t.Context(), fmt.Sprintf("key%d", k), strings.Repeat("x", 64<<10)))
	}
	for _, n := range c.nodes {
		n.mentions(t, "goes on without a new snapshot, and tries again in ", "no space left on device")
	}
	c.nodes[0].kill()
	c.start(t, 0)
	require.NoError(t, s.Put(t.Context(), "key", "value"))
	c.agree(t)
	got := raftd(t, "snapshot", "--endpoints", c.addresses[1])
	require.Equal(t, exitFailed, got.code)
	require.Contains(t, got.err, "could not write a snapshot: ")
	require.Contains(t, raftd(t, "status", "--endpoints", c.addresses[1]).err,
		"raftd: n2: its log keeps growing because snapshots fail: ")

	if out, err := exec.Command("mount", "-o", "remount,size=64m", c.data(1)).CombinedOutput(); err != nil {
		t.Skipf("skipped: the disk cannot be made larger: %v: %s", err, out)
	}
	got = raftd(t, "snapshot", "--endpoints", c.addresses[1])
	require.Equal(t, exitDone, got.code, got.err)
	eventually(t, "n2 has no warning, not even of an election", func() bool {
		warnings := raftd(t, "status", "--endpoints", c.addresses[1]).err
		require.NotContains(t, warnings, "n2: its log keeps growing")
		return !strings.Contains(warnings, "n2")
	})
}
