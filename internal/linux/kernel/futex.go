//go:build linux && (amd64 || arm64)

package kernel

import (
	"math"
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer"
)

const (
	futexWait, futexWake, futexRequeue, futexCmpRequeue, futexWakeOp = 0, 1, 3, 4, 5
	futexLockPI, futexUnlockPI, futexTrylockPI, futexLockPI2         = 6, 7, 8, 13
	futexWaitBits, futexWakeBits                                     = 9, 10
	futexPrivate, futexRealtime                                      = 128, 256

	// The parts of a lock word in the priority-inheritance and robust protocols.
	futexWaiters, futexOwnerDied, futexOwner = 1 << 31, 1 << 30, 1<<30 - 1

	anyBits = math.MaxUint32
)

// futexKey identifies a word by address space and address, or by shared file and offset.
type futexKey struct {
	space  any
	offset uint64
}

type futexWaiter struct {
	thread *thread
	key    futexKey
	bits   uint32
	woken  bool
	// ticket grows with the position in [Host.futexes].
	ticket uint64
}

func (t *thread) futexKey(addr uint64, private bool) futexKey {
	if !private {
		if list := t.memory.overlapping(addr, 4); len(list) > 0 {
			return futexKey{list[0].inode, list[0].offset}
		}
	}
	return futexKey{t.memory, addr}
}

// futexOperation returns the operation of a futex call, and the clock of its timeout.
func (t *thread) futexOperation() (op, clock int) {
	op = t.arg(1) &^ (futexPrivate | futexRealtime)
	if t.args[1]&futexRealtime != 0 || op == futexLockPI {
		return op, unix.CLOCK_REALTIME
	}
	return op, unix.CLOCK_MONOTONIC
}

func sysFutex(t *thread) int64 {
	h, addr, value3 := t.host, t.args[0], uint32(t.args[5])
	ensure(addr%4 == 0, unix.EINVAL)
	private := t.args[1]&futexPrivate != 0
	key := t.futexKey(addr, private)
	op, clock := t.futexOperation()
	switch op {
	case futexWait, futexWaitBits:
		timeout, set := t.timeout(t.args[3], time.Nanosecond), uint32(anyBits)
		if op == futexWaitBits {
			timeout, set = h.until(timeout, clock), value3
		}
		ensure(set != 0, unix.EINVAL)
		ensure(load[uint32](t, addr) == uint32(t.args[2]), unix.EAGAIN)
		return t.waitFutex(key, set, t.deadline(timeout), true)
	case futexWake:
		return h.wakeFutex(key, max(t.arg(2), 1), anyBits)
	case futexWakeBits:
		return h.wakeFutex(key, max(t.arg(2), 1), value3)
	case futexRequeue, futexCmpRequeue:
		ensure(op == futexRequeue || load[uint32](t, addr) == value3, unix.EAGAIN)
		return h.wakeFutex(key, t.arg(2), anyBits) + h.requeueFutex(key, t.futexKey(t.args[4], private), t.arg(3))
	case futexWakeOp:
		both := t.applyFutexOp(t.args[4], value3)
		n := h.wakeFutex(key, t.arg(2), anyBits)
		if both {
			n += h.wakeFutex(t.futexKey(t.args[4], private), t.arg(3), anyBits)
		}
		return n
	case futexLockPI, futexLockPI2, futexTrylockPI:
		word := load[uint32](t, addr)
		if word&futexOwner == 0 {
			store(t, addr, word|uint32(t.tid))
			return 0
		}
		ensure(int(word&futexOwner) != t.tid, unix.EDEADLK)
		ensure(op != futexTrylockPI, unix.EAGAIN)
		store(t, addr, word|futexWaiters)
		return t.waitFutex(key, anyBits, t.deadline(t.timeUntil(t.args[3], clock)), false)
	case futexUnlockPI:
		ensure(int(load[uint32](t, addr)&futexOwner) == t.tid, unix.EPERM)
		store(t, addr, h.nextOwner(key))
		h.wakeFutex(key, 1, anyBits)
		return 0
	}
	return t.unsupported(unix.ENOSYS, "futex operation %d", op)
}

func (t *thread) waitFutex(key futexKey, set uint32, deadline time.Duration, interruptible bool) int64 {
	h, shared := t.host, t.host.machine.tracer.Shared
	shared.Tickets++
	f := &futexWaiter{thread: t, key: key, bits: set, ticket: shared.Tickets}
	h.futexes = append(h.futexes, f)
	w := &wait{deadline: deadline, ready: func() bool { return f.woken }, futex: f}
	w.finish = func() int64 {
		h.futexes = without(h.futexes, f)
		switch {
		case f.woken:
			return 0
		case h.now >= w.deadline:
			return errno(unix.ETIMEDOUT)
		case deadline == never:
			return restartable
		}
		return interrupted()
	}
	if interruptible {
		w.interrupt = w.finish
	}
	return t.await(w)
}

func (h *Host) wakeFutex(key futexKey, limit int, set uint32) (n int64) {
	for _, f := range h.futexes {
		if n < int64(limit) && f.key == key && f.bits&set != 0 && !f.woken {
			f.woken = true
			f.thread.setRunnable(true)
			n++
		}
	}
	return n
}

func (h *Host) requeueFutex(from, to futexKey, limit int) (n int64) {
	for _, f := range h.futexes {
		if n < int64(limit) && f.key == from && !f.woken {
			f.key = to
			n++
		}
	}
	return n
}

// nextOwner returns the word that hands a priority-inheritance lock to its first waiter.
func (h *Host) nextOwner(key futexKey) uint32 {
	for _, f := range h.futexes {
		if f.key == key && !f.woken {
			return uint32(f.thread.tid) | futexWaiters
		}
	}
	return 0
}

// applyFutexOp performs the update encoded for FUTEX_WAKE_OP and returns the result of its comparison.
func (t *thread) applyFutexOp(addr uint64, code uint32) bool {
	op, comparison := code>>28&7, code>>24&15
	operand, limit := int32(code<<8)>>20, int32(code<<20)>>20
	ensure(op < 5 && comparison < 6, unix.ENOSYS)
	if code>>31 != 0 {
		operand = 1 << (operand & 31)
	}
	old := load[int32](t, addr)
	store(t, addr, [...]int32{operand, old + operand, old | operand, old &^ operand, old ^ operand}[op])
	return [...]bool{old == limit, old != limit, old < limit, old <= limit, old > limit, old >= limit}[comparison]
}

func sysSetRobustList(t *thread) int64 {
	t.robust = t.args[0]
	return 0
}

// releaseRobustFutexes marks the robust mutexes of a dying thread. The low bit of a link marks priority inheritance.
func (t *thread) releaseRobustFutexes() {
	const maxEntries = 2048
	var head struct{ next, offset uint64 }
	if t.robust == 0 || !t.tracee.Read(t.robust, tracer.Bytes(&head)) {
		return
	}
	for i, link := 0, head.next; i < maxEntries && link&^1 != t.robust; i++ {
		var word uint32
		addr := link&^1 + head.offset
		if t.tracee.Read(addr, tracer.Bytes(&word)) && int(word&futexOwner) == t.tid {
			key := t.futexKey(addr, false)
			word = word&futexWaiters | futexOwnerDied | flagIf(link&1 != 0, t.host.nextOwner(key))
			if t.tracee.Write(addr, tracer.Bytes(&word)) {
				t.host.wakeFutex(key, 1, anyBits)
			}
		}
		if !t.tracee.Read(link&^1, tracer.Bytes(&link)) {
			return
		}
	}
}
