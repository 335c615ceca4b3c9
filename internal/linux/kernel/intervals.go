//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer"
)

// intervalTimer implements setitimer, POSIX timers and timerfd.
type intervalTimer struct {
	host     *Host
	clock    int
	next     *timer
	interval time.Duration
	expire   func(count uint64)
	overruns int64
	// stepped, if set, is called at each step of the wall clock while the timer is among [Host.wallTimers].
	stepped func()
}

// timerSetting is an itimerspec or an itimerval.
type timerSetting struct{ interval, value timeValue }

func (it *intervalTimer) stop() {
	it.host.cancel(it.next)
	it.next, it.host.wallTimers = nil, without(it.host.wallTimers, it)
}

func (it *intervalTimer) arm(at time.Duration) {
	it.next = it.host.at(at, func() {
		it.next = nil
		count := time.Duration(1)
		if it.interval > 0 {
			count += (it.host.now - at) / it.interval
			it.arm(later(at, count*it.interval))
		}
		it.expire(uint64(count))
	})
}

func (it *intervalTimer) get(unit time.Duration) (s timerSetting) {
	if it.next != nil {
		s = timerSetting{toTimeValue(it.interval, unit), toTimeValue(max(it.next.at-it.host.now, unit), unit)}
	}
	return s
}

func (it *intervalTimer) set(s timerSetting, unit time.Duration, absolute bool) (old timerSetting) {
	old = it.get(unit)
	value := s.value.duration(unit)
	it.interval = s.interval.duration(unit)
	it.stop()
	h := it.host
	if absolute && isWallClock(it.clock) {
		h.wallTimers = append(h.wallTimers, it)
	}
	switch {
	case value == 0 || value == never:
	case absolute: // a time in the past keeps its phase, and counts the intervals since
		it.arm(value - h.clockOffset(it.clock))
	default:
		it.arm(later(h.now, value))
	}
	return old
}

// settime implements timer_settime and timerfd_settime, which take the same arguments.
func (t *thread) settime(it *intervalTimer) int64 {
	store(t, t.args[3], it.set(load[timerSetting](t, t.args[2]), time.Nanosecond, t.args[1]&unix.TIMER_ABSTIME != 0))
	return 0
}

func (t *thread) gettime(it *intervalTimer, unit time.Duration) int64 {
	store(t, t.args[1], it.get(unit))
	return 0
}

// itimer returns the timer that the first argument selects. Computation takes no virtual time, so timers on CPU time
// never send a signal.
func (t *thread) itimer() *intervalTimer {
	ensure(uint(t.arg(0)) <= unix.ITIMER_PROF, unix.EINVAL)
	return &t.itimers[t.arg(0)]
}

func sysSetitimer(t *thread) int64 {
	store(t, t.args[2], t.itimer().set(load[timerSetting](t, t.args[1]), time.Microsecond, false))
	return 0
}

func sysGetitimer(t *thread) int64 { return t.gettime(t.itimer(), time.Microsecond) }

func sysTimerCreate(t *thread) int64 {
	const notifyNone, notifyThread = 1, 4
	type sigevent struct {
		value               uint64
		signal, notify, tid int32
	}
	ensureTimers(t.arg(0))
	id := len(t.posixTimers)
	event := sigevent{value: uint64(id), signal: int32(unix.SIGALRM)}
	if t.args[1] != 0 {
		event = load[sigevent](t, t.args[1])
	}
	ensure(event.notify == notifyNone || event.signal > 0 && event.signal <= maxSignal, unix.EINVAL)
	var target *thread
	if event.notify == notifyThread {
		target = t.host.findThread(int(event.tid))
		ensure(target != nil && target.process == t.process, unix.EINVAL)
	}
	silent := event.notify == notifyNone || isCPUClock(t.arg(0))
	info := &tracer.Siginfo{Signal: event.signal, Code: codeTimer, PID: int32(id), Value: event.value}
	it := &intervalTimer{host: t.host, clock: t.arg(0)}
	it.expire = func(count uint64) {
		if slices.Contains(*t.queue(target), info) {
			it.overruns += int64(count)
		} else if !silent {
			it.overruns = int64(count - 1)
			t.signal(target, info)
		}
		info.UID = int32(it.overruns) // si_overrun
	}
	store(t, t.args[2], int32(id))
	t.posixTimers = append(t.posixTimers, it)
	return 0
}

func (t *thread) posixTimer() *intervalTimer {
	id := t.arg(0)
	ensure(id >= 0 && id < len(t.posixTimers) && t.posixTimers[id] != nil, unix.EINVAL)
	return t.posixTimers[id]
}

func sysTimerSettime(t *thread) int64    { return t.settime(t.posixTimer()) }
func sysTimerGettime(t *thread) int64    { return t.gettime(t.posixTimer(), time.Nanosecond) }
func sysTimerGetoverrun(t *thread) int64 { return t.posixTimer().overruns }

func sysTimerDelete(t *thread) int64 {
	t.posixTimer().stop()
	t.posixTimers[t.arg(0)] = nil
	return 0
}

type timerfd struct {
	eventfd
	timer intervalTimer
	// canceled is set from a step of the wall clock until a call has reported it; see TFD_TIMER_CANCEL_ON_SET.
	canceled bool
}

func (f *timerfd) cancel() {
	f.canceled = true
	f.timer.expire(1)
}

func (f *timerfd) read(n int, peek bool) (message, error) {
	m, err := f.eventfd.read(n, peek)
	if err != nil || !f.canceled {
		return m, err
	}
	f.canceled = false
	return message{}, unix.ECANCELED
}

func (f *timerfd) poll() uint32              { return f.eventfd.poll() & unix.POLLIN }
func (*timerfd) write(*message) (int, error) { return 0, unix.EINVAL }
func (f *timerfd) close()                    { f.timer.stop() }

func sysTimerfdCreate(t *thread) int64 {
	clocks := []int{
		unix.CLOCK_REALTIME, unix.CLOCK_MONOTONIC, unix.CLOCK_BOOTTIME, unix.CLOCK_REALTIME_ALARM,
		unix.CLOCK_BOOTTIME_ALARM,
	}
	ensure(slices.Contains(clocks, t.arg(0)), unix.EINVAL)
	f := &timerfd{}
	f.timer = intervalTimer{host: t.host, clock: t.arg(0), expire: func(count uint64) {
		f.count += count
		f.notify(unix.POLLIN)
	}}
	return t.open(f, unix.O_RDWR|t.arg(1))
}

func sysTimerfdSettime(t *thread) int64 {
	f := objectAt[*timerfd](t, 0, unix.EINVAL)
	const cancelable = unix.TFD_TIMER_ABSTIME | unix.TFD_TIMER_CANCEL_ON_SET
	ensure(t.arg(1)&^cancelable == 0, unix.EINVAL)
	result, canceled := t.settime(&f.timer), f.canceled
	f.count, f.canceled, f.timer.stepped = 0, false, nil
	if t.arg(1) == cancelable {
		f.timer.stepped = f.cancel
		ensure(!canceled, unix.ECANCELED) // the timer is armed nevertheless
	}
	return result
}

func sysTimerfdGettime(t *thread) int64 {
	return t.gettime(&objectAt[*timerfd](t, 0, unix.EINVAL).timer, time.Nanosecond)
}
