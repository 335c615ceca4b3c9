//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"time"

	"golang.org/x/sys/unix"
)

// priority holds a thread's scheduling settings. They are checked and read back as for an unprivileged user, but the
// seed alone decides which thread runs.
type priority struct{ nice, policy int }

const (
	maxNice             = 19
	maxRealtimePriority = 99
)

// threadAt returns the thread that an argument names. 0 is the caller.
func (t *thread) threadAt(i int) *thread {
	found := t.host.findThread(cmp.Or(t.arg(i), t.tid))
	ensure(found != nil, unix.ESRCH)
	return found
}

// scheduled returns the thread that the first argument of a sched_* call names.
func (t *thread) scheduled() *thread {
	ensure(t.arg(0) >= 0, unix.EINVAL)
	return t.threadAt(0)
}

// niceTargets returns the threads that the arguments of getpriority and setpriority select.
func (t *thread) niceTargets() (threads []*thread) {
	which, who := t.arg(0), t.arg(1)
	if which == unix.PRIO_PROCESS {
		return []*thread{t.threadAt(1)}
	}
	ensure(which == unix.PRIO_PGRP || which == unix.PRIO_USER, unix.EINVAL)
	for _, p := range t.host.processes {
		if which == unix.PRIO_PGRP && p.pgid == cmp.Or(who, t.pgid) ||
			which == unix.PRIO_USER && cmp.Or(uint32(who), t.uid.real) == p.uid.real {
			threads = append(threads, p.threads...)
		}
	}
	ensure(len(threads) > 0, unix.ESRCH)
	return threads
}

func sysGetpriority(t *thread) int64 {
	nice := maxNice
	for _, target := range t.niceTargets() {
		nice = min(nice, target.priority.nice)
	}
	return int64(maxNice + 1 - nice)
}

func sysSetpriority(t *thread) (result int64) {
	for _, target := range t.niceTargets() {
		if nice := min(t.arg(2), maxNice); nice >= target.priority.nice {
			target.priority.nice = nice
		} else {
			result = errno(unix.EACCES)
		}
	}
	return result
}

// priorityRange returns the static priorities that a policy permits.
func priorityRange(policy int) (low, high int64) {
	if policy == unix.SCHED_FIFO || policy == unix.SCHED_RR {
		return 1, maxRealtimePriority
	}
	ensure(policy == unix.SCHED_NORMAL || policy == unix.SCHED_BATCH || policy == unix.SCHED_IDLE, unix.EINVAL)
	return 0, 0
}

func sysPriorityMin(t *thread) int64 {
	low, _ := priorityRange(t.arg(0))
	return low
}

func sysPriorityMax(t *thread) int64 {
	_, high := priorityRange(t.arg(0))
	return high
}

func (t *thread) setPolicy(policy int, parameters uint64) int64 {
	target, wanted := t.scheduled(), int64(load[int32](t, parameters))
	low, high := priorityRange(policy)
	ensure(wanted >= low && wanted <= high, unix.EINVAL)
	ensure(wanted == 0, unix.EPERM)
	target.priority.policy = policy
	return 0
}

func sysSetscheduler(t *thread) int64 {
	const resetOnFork = 0x40000000
	return t.setPolicy(t.arg(1)&^resetOnFork, t.args[2])
}

func sysSetparam(t *thread) int64     { return t.setPolicy(t.scheduled().priority.policy, t.args[1]) }
func sysGetscheduler(t *thread) int64 { return int64(t.scheduled().priority.policy) }

func sysGetparam(t *thread) int64 {
	t.scheduled()
	store(t, t.args[1], int32(0))
	return 0
}

func sysTimeSlice(t *thread) int64 {
	t.scheduled()
	store(t, t.args[1], toTimeValue(4*time.Millisecond, time.Nanosecond))
	return 0
}

func sysGetaffinity(t *thread) int64 {
	ensure(t.arg(1) >= 8, unix.EINVAL)
	t.threadAt(0)
	store(t, t.args[2], uint64(1))
	return 8
}

// sysSetaffinity accepts the masks that include the host's only CPU.
func sysSetaffinity(t *thread) int64 {
	t.threadAt(0)
	ensure(t.arg(1) > 0 && load[byte](t, t.args[2])&1 != 0, unix.EINVAL)
	return 0
}
