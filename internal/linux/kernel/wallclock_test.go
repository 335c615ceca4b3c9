//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
)

func TestStepMovesOnlyAbsoluteWallClockDeadlines(t *testing.T) {
	program := compile(t, "steps")
	for _, step := range []time.Duration{-5 * time.Second, 5 * time.Second} {
		moved := fmt.Sprint(10 - step.Seconds())
		want := []string{
			"ppoll: 10", "select: 10", "epoll: 10", "signal: 10", "alarm: 10", "sleep absolute boot: 10",
			"sleep absolute tai: " + moved, "lock absolute wall: " + moved, "timerfd absolute past: 10",
			"timerfd absolute cancel: 10", "timerfd wall cancel: 10", "timerfd absolute wall cancel: 2 canceled",
			"timerfd absolute wall cancel rearm: " + moved + " canceled",
		}
		for _, call := range []string{"sleep", "futex", "posix", "timerfd"} {
			want = append(want, call+": 10", call+" wall: 10", call+" absolute: 10", call+" absolute wall: "+moved)
		}
		args := []string{program}
		for _, line := range want {
			name, _, _ := strings.Cut(line, ":")
			args = append(args, name)
		}
		for _, stops := range []bool{false, true} {
			n := newWorld(t, 1, kernel.Options{StopEveryCall: stops}).add(kernel.Config{})
			n.world.at(2*time.Second, func() { n.stepWallClock(step) })
			got := strings.Split(strings.TrimSpace(n.run(args...)), "\n")
			require.Equal(t, slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got)), "step %v", step)
		}
	}
}

func (n *node) stepWallClock(step time.Duration) {
	n.jump += step
	n.WallClockStepped(step)
}
