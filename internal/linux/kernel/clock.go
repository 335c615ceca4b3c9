//go:build linux && (amd64 || arm64)

package kernel

import (
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

const (
	wallStart   = 1893456000 * time.Second // 2030-01-01
	uptimeStart = 1000 * time.Second
	yieldTime   = 10 * time.Microsecond
)

func (h *Host) clockOffset(id int) time.Duration {
	if isWallClock(id) {
		return h.wallOffset
	}
	switch id {
	case unix.CLOCK_MONOTONIC, unix.CLOCK_MONOTONIC_COARSE, unix.CLOCK_MONOTONIC_RAW, unix.CLOCK_BOOTTIME,
		unix.CLOCK_BOOTTIME_ALARM:
		return uptimeStart
	}
	ensure(id <= unix.CLOCK_TAI, unix.EINVAL)
	return -h.idle // every CPU-time clock shows the whole host's busy time
}

func isCPUClock(id int) bool {
	return id < 0 || id == unix.CLOCK_PROCESS_CPUTIME_ID || id == unix.CLOCK_THREAD_CPUTIME_ID
}

// ensureTimers fails the call unless the clock exists and has timers.
func ensureTimers(id int) {
	ensure(id <= unix.CLOCK_TAI, unix.EINVAL)
	ensure(id < unix.CLOCK_MONOTONIC_RAW || id > unix.CLOCK_MONOTONIC_COARSE, unix.ENOTSUP)
}

func (h *Host) wallTime() time.Duration { return h.now + h.wallOffset }

// timeValue is a timespec or a timeval, depending on the unit of its fraction.
type timeValue struct{ seconds, fraction int64 }

func toTimeValue(d, unit time.Duration) timeValue {
	d = max(d, 0)
	return timeValue{int64(d / time.Second), int64(d % time.Second / unit)}
}

func (v timeValue) duration(unit time.Duration) time.Duration {
	ensure(v.seconds >= 0 && v.fraction >= 0 && v.fraction < int64(time.Second/unit), unix.EINVAL)
	if v.seconds > 1<<32 {
		return never
	}
	return time.Duration(v.seconds)*time.Second + time.Duration(v.fraction)*unit
}

// timeout reads an optional relative time.
func (t *thread) timeout(addr uint64, unit time.Duration) time.Duration {
	if addr == 0 {
		return never
	}
	return load[timeValue](t, addr).duration(unit)
}

// timeUntil reads an optional absolute time and returns how far off it is.
func (t *thread) timeUntil(addr uint64, clock int) time.Duration {
	return t.host.until(t.timeout(addr, time.Nanosecond), clock)
}

func (h *Host) until(at time.Duration, clock int) time.Duration {
	if at == never {
		return never
	}
	return max(0, at-h.clockOffset(clock)-h.now)
}

func milliseconds(n int) time.Duration {
	if n < 0 {
		return never
	}
	return time.Duration(n) * time.Millisecond
}

// deadline converts the timeout of a call that is about to wait.
func (t *thread) deadline(timeout time.Duration) time.Duration {
	if timeout == 0 {
		return t.host.now
	}
	t.polls = 0
	return later(t.host.now+inproc.TimerSlack, timeout)
}

func sysClockGettime(t *thread) int64 {
	store(t, t.args[1], toTimeValue(t.host.now+t.host.clockOffset(t.arg(0)), time.Nanosecond))
	return 0
}

func sysGettimeofday(t *thread) int64 {
	store(t, t.args[0], toTimeValue(t.host.wallTime(), time.Microsecond))
	store(t, t.args[1], uint64(0))
	return 0
}

func sysTimes(t *thread) int64 {
	store(t, t.args[0], unix.Tms{})
	return int64((t.host.now + uptimeStart) / (10 * time.Millisecond))
}

func sysNanosleep(t *thread) int64 {
	ensure(t.args[0] != 0, unix.EFAULT)
	return t.sleepUntil(t.deadline(max(t.timeout(t.args[0], time.Nanosecond), 1)), t.args[1])
}

func sysClockNanosleep(t *thread) int64 {
	ensureTimers(t.arg(0))
	ensure(t.args[2] != 0, unix.EFAULT)
	d := t.timeout(t.args[2], time.Nanosecond)
	if t.args[1]&unix.TIMER_ABSTIME != 0 {
		d = t.host.until(d, t.arg(0))
	}
	return t.sleepUntil(t.deadline(max(d, 1)), t.remainderArg())
}

// remainderArg returns the address at which an interrupted clock_nanosleep stores the time left, or 0.
func (t *thread) remainderArg() uint64 {
	if t.args[1]&unix.TIMER_ABSTIME != 0 {
		return 0
	}
	return t.args[3]
}

func (t *thread) sleepUntil(end time.Duration, remaining uint64) int64 {
	return t.await(&wait{deadline: end, endsWithZero: true, finish: succeed, interrupt: func() int64 {
		store(t, remaining, toTimeValue(end-inproc.TimerSlack-t.host.now, time.Nanosecond))
		return interrupted()
	}})
}

func sysYield(t *thread) int64 {
	return t.await(&wait{deadline: t.host.now + yieldTime, finish: succeed})
}
