//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
)

func TestClockPollingIsSlowedDownAndReported(t *testing.T) {
	out := t.TempDir()
	build(t, "go", "build", "-o", out+"/poll", "testdata/pollclock.go")
	var reports []string
	n := newWorld(t, 1, kernel.Options{}).add(kernel.Config{
		Mounts: map[string]string{"/out": out},
		Busy:   func(loop kernel.BusyLoop) { reports = append(reports, loop.String()) },
	})
	reads, err := strconv.Atoi(n.run("/out/poll"))
	require.NoError(t, err)
	require.Less(t, reads, 100_000, "Go's preemption signals must not end the slowdown")
	require.Len(t, reports, 1)
	require.Contains(t, reports[0], "poll polls the clock")
}
