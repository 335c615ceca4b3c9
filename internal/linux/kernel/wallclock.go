//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// A step of the wall clock moves the deadlines that are absolute times on that clock, and no others. See
// clock_getres(2), clock_nanosleep(2), futex(2), timer_settime(2) and timerfd_create(2).

func isWallClock(id int) bool {
	return id == unix.CLOCK_REALTIME || id == unix.CLOCK_REALTIME_COARSE || id == unix.CLOCK_REALTIME_ALARM ||
		id == unix.CLOCK_TAI
}

// WallClockStepped must be called when [Env.Now] has made a step that only the wall clock is to follow, as after
// clock_settime. The caller moves the pending request of [Env.SetTimer] by the same duration.
func (h *Host) WallClockStepped(d time.Duration) {
	h.bootTime += d
	defer h.enter()()
	h.wallOffset += d
	for _, p := range h.processes {
		for _, t := range p.threads {
			if w := t.wait; w != nil && w.deadline != never && w.deadline > h.now && t.awaitsWallClock() {
				w.deadline -= d
				h.cancel(t.timer)
				t.armDeadline()
			}
		}
	}
	for _, it := range slices.Clone(h.wallTimers) {
		if next := it.next; next != nil && next.at > h.now {
			h.cancel(next)
			it.arm(next.at - d)
		}
		if it.stepped != nil {
			it.stepped()
		}
	}
}

// awaitsWallClock reports whether the timeout of the thread's call is an absolute time on the wall clock. It reads the
// call's arguments, because the process may have begun the wait without the model.
func (t *thread) awaitsWallClock() bool {
	switch t.call {
	case unix.SYS_CLOCK_NANOSLEEP:
		return isWallClock(t.arg(0)) && t.args[1]&unix.TIMER_ABSTIME != 0
	case unix.SYS_FUTEX:
		op, clock := t.futexOperation()
		return isWallClock(clock) && op != futexWait
	}
	return false
}
