package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The device under a file system is full, so that a sync fails, and Linux goes on to serve from memory what it could not write. The node
// ends, and does not believe it when it is started again: all that it serves and acknowledges then survives a power failure.
func TestWhatAFailedSyncLeftInMemory(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	under := filepath.Join(c.dir, "device")
	smallDisk(t, under, "48m")
	m := newMachine(t, filepath.Join(under, "disk"), "-b", "4096", "-E", "packed_meta_blocks=1")
	m.reserve(12 << 20) // for the journal, which comes first: the system writes no more once it fails
	require.NoError(t, os.Symlink(m.dir, c.data(0)))
	c.start(t, 0)
	defer func() { c.nodes[0].kill() }() // before the disk goes
	defer c.keepLogs(t)
	s := c.client(t).Session()
	require.NoError(t, s.Put(soon(t), "key", "value"))

	m.save() // so that only the log needs more room
	fillDisk(t, filepath.Join(under, "full"))
	up, ended := context.WithCancel(soon(t))
	go func(n *node) {
		<-n.ended
		ended()
	}(c.nodes[0])
	for s.Append(up, "large", strings.Repeat("x", 100<<10)) == nil {
	}
	require.Equal(t, exitFailed, c.nodes[0].exits(t))
	require.Contains(t, c.nodes[0].errors.String(), "could not be synced, so its state on disk is unknown: check the disk")

	require.NoError(t, os.Remove(filepath.Join(under, "full")))
	c.start(t, 0)
	// Some versions of ext4 return zeros for the blocks of a failed write. Others return EIO until the next mount.
	if n := c.nodes[0]; !n.startsServing(t) {
		n.requireExit(t, "could not be read: check the disk")
		m.back()
		c.start(t, 0)
	}
	s = c.client(t).Session()
	text, err := s.Get(soon(t), "large")
	require.NoError(t, err)
	for k := range 10 {
		require.NoError(t, s.Put(soon(t), fmt.Sprintf("key%d", k), "value"))
	}
	m.fail()
	c.nodes[0].kill()
	m.back()
	c.start(t, 0)
	s = c.client(t).Session()
	for k := range 10 {
		value, err := s.Get(soon(t), fmt.Sprintf("key%d", k))
		require.NoError(t, err)
		require.Equal(t, "value", value)
	}
	again, err := s.Get(soon(t), "large")
	require.NoError(t, err)
	require.Equal(t, len(text), len(again))
}
