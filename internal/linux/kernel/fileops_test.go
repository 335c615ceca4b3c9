//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"path"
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
			n.atNth(fileop.Write, nth, func() fileop.Outcome { return fileop.Stall })
			require.Empty(t, n.run(program))
			require.Greater(t, n.world.now, fileop.StallTime)
		}
	})
}
