//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"path"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/fileop"
	"raftsim/internal/linux/kernel"
)

// atNth calls decide for the nth operation of a kind.
func (n *node) atNth(kind fileop.Kind, nth int, decide func() fileop.Outcome) {
	n.drive.Decide = func(op fileop.Op) fileop.Outcome {
		if op.Kind != kind {
			return fileop.Succeed
		}
		nth--
		if nth != 0 {
			return fileop.Succeed
		}
		return decide()
	}
}

func TestFileOperationOutcomes(t *testing.T) {
	program := compile(t, "fileops")
	boot := func(t *testing.T) *node { return newWorld(t, 1, kernel.Options{}).add(kernel.Config{}) }

	t.Run("errors", func(t *testing.T) {
		const full, broken = ": No space left on device\n", ": Input/output error\n"
		for _, c := range []struct {
			kind    fileop.Kind
			nth     int
			outcome fileop.Outcome
			want    string
		}{
			{fileop.Create, 1, fileop.Fail, "create" + full},
			{fileop.Write, 1, fileop.Short, "write" + full + "size: 390\n"},
			{fileop.Write, 30, fileop.Fail, "write" + full + "size: 390\n"},
			{fileop.Write, 30, fileop.Short, "write: 5\nwrite" + full + "size: 385\n"},
			{fileop.Read, 1, fileop.Fail, "read" + broken},
			{fileop.Truncate, 1, fileop.Fail, "truncate" + broken},
			{fileop.Rename, 1, fileop.Fail, "rename" + full + "remove: No such file or directory\n"},
			{fileop.Remove, 1, fileop.Fail, "remove" + broken},
		} {
			n := boot(t)
			n.atNth(c.kind, c.nth, func() fileop.Outcome { return c.outcome })
			require.Equal(t, c.want, n.run(program))
		}
	})
	t.Run("watching changes nothing", func(t *testing.T) {
		plain, watched, seen := boot(t), boot(t), map[string]int{}
		watched.drive.Decide = func(op fileop.Op) fileop.Outcome {
			seen[op.Kind.String()+" "+path.Base(op.Path)]++
			return fileop.Succeed
		}
		require.Empty(t, plain.run(program)+watched.run(program))
		require.Equal(t, plain.Digest(), watched.Digest())
		require.Equal(t, map[string]int{
			"create new": 1, "write new": 40, "sync new": 2, "read new": 1, "truncate new": 1, "rename log": 1,
			"remove log": 1,
		}, seen)
	})
	t.Run("yield", func(t *testing.T) {
		for nth := 1; nth < 40; nth += 7 {
			n := boot(t)
			n.atNth(fileop.Write, nth, func() fileop.Outcome {
				n.world.at(n.world.now, n.Kill)
				return fileop.Yield
			})
			n.start(kernel.Command{Args: []string{program}})
			n.world.sleep(time.Second)
			require.Len(t, n.drive.Pending(), 1+nth)
		}
	})
	t.Run("stall", func(t *testing.T) {
		for _, nth := range []int{1, 30} {
			n := boot(t)
			n.drive.StallTime = 7 * time.Second
			n.atNth(fileop.Write, nth, func() fileop.Outcome { return fileop.Stall })
			require.Empty(t, n.run(program))
			require.Greater(t, n.world.now, n.drive.StallTime)
		}
	})
}

func TestStateAfterAFileError(t *testing.T) {
	program := compile(t, "fileerrors")
	for _, c := range []struct {
		calls   string
		kind    fileop.Kind
		nth     int
		outcome fileop.Outcome
		want    string
	}{
		{"writev write write", fileop.Write, 1, fileop.Short, "4096 ENOSPC 6000 at 10096 of 10096"},
		{"pwrite pwrite", fileop.Write, 1, fileop.Short, "4096 ENOSPC at 0 of 4096"},
		{"pwrite append write write", fileop.Write, 2, fileop.Short, "6000 0 2192 ENOSPC at 8192 of 8192"},
		{"pwrite append write", fileop.Write, 2, fileop.Fail, "6000 0 ENOSPC at 0 of 6000"},
		// Only a write that needs space can lack it.
		{"reserve write", fileop.Write, 1, fileop.Fail, "0 EIO at 0 of 0"},
		{"reserve write write", fileop.Write, 1, fileop.Short, "0 4096 EIO at 4096 of 4096"},
		{"write pwrite pwrite", fileop.Write, 2, fileop.Short, "6000 4096 EIO at 6000 of 6000"},
		{"grow write", fileop.Write, 1, fileop.Fail, "0 ENOSPC at 0 of 20000"},
		// The data of a failed synchronous write stays in the file, and a retry overwrites it.
		{"dsync dsync", fileop.Sync, 2, fileop.Fail, "6000 EIO at 6000 of 12000"},
		{"write syncfs", fileop.Sync, 1, fileop.Fail, "6000 EIO at 6000 of 6000"},
		{"write fsync", fileop.Sync, 1, fileop.NoSpace, "6000 ENOSPC at 6000 of 6000, unlike ext4"},
		{"write fsync", fileop.Sync, 1, fileop.ReadOnly, "6000 EROFS at 6000 of 6000"},
		{"write open", fileop.Open, 1, fileop.Fail, "6000 EMFILE at 6000 of 6000"},
		{"list", fileop.List, 1, fileop.Fail, "ENOMEM at 0 of 0"},
		{"open close close", fileop.Close, 1, fileop.Fail, "4 EIO EBADF at 0 of 0, unlike ext4"},
		// An allocation keeps the blocks that it has got.
		{"allocate", fileop.Truncate, 1, fileop.Fail, "ENOSPC at 0 of 8192"},
		{"reserve", fileop.Truncate, 1, fileop.Fail, "ENOSPC at 0 of 0"},
		{"allocate", fileop.Truncate, 1, fileop.ReadOnly, "EROFS at 0 of 0"},
		{"space write space write space", fileop.Write, 1, fileop.Fail, "1 ENOSPC 0 6000 1 at 6000 of 6000"},
		{"small", fileop.Write, 1, fileop.Fail, "ENOSPC at 0 of 0"},
		{"small small", fileop.Write, 2, fileop.Fail, "60 ENOSPC at 60 of 60, unlike ext4"},
		{"small small", fileop.Write, 2, fileop.Short, "60 30 at 90 of 90, unlike ext4"},
		{"rename", fileop.Rename, 1, fileop.Fail, "ENOSPC at 0 of 0"},
		{"rename rename", fileop.Rename, 2, fileop.Fail, "0 ENOSPC at 0 of 0, unlike ext4"},
	} {
		t.Run(c.calls, func(t *testing.T) {
			n := newWorld(t, 1, kernel.Options{}).add(kernel.Config{})
			n.atNth(c.kind, c.nth, func() fileop.Outcome {
				n.syncErr = syscall.EIO
				return c.outcome
			})
			n.drive.Errors.AsksAtClose = c.kind == fileop.Close
			got := n.run(append([]string{program}, strings.Fields(c.calls)...)...)
			if n.drive.Errors.Unusual.Caveat != "" {
				got += ", unlike ext4"
			}
			require.Equal(t, c.want, got)
		})
	}
}
