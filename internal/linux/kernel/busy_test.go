//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/tier"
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

func TestGoLoopThatAllocatesIsPreempted(t *testing.T) {
	tier.Require(t, tier.CI)
	out := t.TempDir()
	build(t, "go", "build", "-o", out+"/allocate", "testdata/allocate.go")
	for _, c := range []struct{ size, before string }{{"16384", "0"}, {"1024", "0"}, {"16384", "15"}, {"262144", "5"}} {
		n := newWorld(t, 1, kernel.Options{}).add(kernel.Config{
			Mounts: map[string]string{"/out": out},
		})
		output := n.run("/out/allocate", c.size, c.before)
		t.Log(c, output)
		require.Regexp(t, `^true \d\d$`, output, "whether a timer of 20 ms has run, and after how many ms, with %v", c)
	}
}

func TestOneCycleOfTheGCIsNoLoop(t *testing.T) {
	tier.Require(t, tier.CI)
	out := t.TempDir()
	build(t, "go", "build", "-o", out+"/collect", "testdata/collect.go")
	n := newWorld(t, 1, kernel.Options{}).add(kernel.Config{Mounts: map[string]string{"/out": out}})
	output := n.run("/out/collect")
	t.Log(output)
	require.Regexp(t, `^([1-4]?\d\n){6}$`, output, "the milliseconds of each cycle")
}
