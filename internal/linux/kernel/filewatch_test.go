//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
)

func TestFaultAfterAnObservedWritePrecedesTheNextCall(t *testing.T) {
	program := compile(t, "observed")
	for _, last := range []int{1, 21, 22} { // odd writes go to the file, even ones to standard output
		w := newWorld(t, 1, kernel.Options{})
		n := w.add(kernel.Config{})
		writes := 0
		observe := func() {
			if writes++; writes == last {
				n.Yield()
				w.at(w.now, n.Kill)
			}
		}
		n.WatchFiles(func(e kernel.FileEvent) {
			if e.Op == kernel.FileWrite {
				observe()
			}
		})
		_, err := n.Start(kernel.Command{Path: program, Args: []string{program}, Stdout: func([]byte) { observe() }})
		if errors.Is(err, kernel.ErrUnavailable) {
			skipUnavailable(t, err)
		}
		require.NoError(t, err)
		w.sleep(time.Second)
		require.NoError(t, n.Err())
		require.Equal(t, last, writes)
	}
}
