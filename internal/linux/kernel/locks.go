//go:build linux && (amd64 || arm64)

package kernel

import (
	"math"
	"slices"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
)

// fileLock is an advisory lock. flock locks cover the offset -1, which keeps them apart from record locks.
type fileLock struct {
	fileRange
	owner any // a *process for POSIX locks, otherwise a *description
	kind  int16
}

func (l fileLock) overlaps(other fileLock) bool {
	return l.inode == other.inode && l.from < other.to && other.from < l.to
}

func (l fileLock) conflicts(held fileLock) bool {
	return l.kind != unix.F_UNLCK && l.owner != held.owner && l.overlaps(held) &&
		(l.kind == unix.F_WRLCK || held.kind == unix.F_WRLCK)
}

// setLock replaces whatever the owner holds in the range.
func (h *Host) setLock(l fileLock) {
	var kept []fileLock
	for _, held := range h.locks {
		if held.owner != l.owner || !held.overlaps(l) {
			kept = append(kept, held)
			continue
		}
		before, after := held, held
		before.to, after.from = l.from, l.to
		kept = append(kept, before, after)
		h.stirred = true
	}
	h.locks = slices.DeleteFunc(append(kept, l), func(l fileLock) bool { return l.from >= l.to || l.kind == unix.F_UNLCK })
}

func (h *Host) dropLocks(n *vfs.Inode, owner any) {
	h.setLock(fileLock{fileRange{n, -1, math.MaxInt64}, owner, unix.F_UNLCK})
}

func (t *thread) acquire(l fileLock, block bool) int64 {
	free := func() bool { return !slices.ContainsFunc(t.host.locks, l.conflicts) }
	ensure(block || free(), unix.EAGAIN)
	t.hold(t.fd(0))
	return t.await(&wait{deadline: never, ready: free, interrupt: restart, finish: func() int64 {
		t.host.setLock(l)
		return 0
	}})
}

func sysFlock(t *thread) int64 {
	kinds := map[int]int16{unix.LOCK_SH: unix.F_RDLCK, unix.LOCK_EX: unix.F_WRLCK, unix.LOCK_UN: unix.F_UNLCK}
	kind, ok := kinds[t.arg(1)&^unix.LOCK_NB]
	ensure(ok, unix.EINVAL)
	d := t.fd(0)
	whole := fileRange{d.inode, -1, 0}
	t.host.setLock(fileLock{whole, d, unix.F_UNLCK}) // converting a lock is not atomic
	return t.acquire(fileLock{whole, d, kind}, t.arg(1)&unix.LOCK_NB == 0)
}

func (t *thread) recordLock(d *description, owner any, command int) int64 {
	request := load[unix.Flock_t](t, t.args[2])
	start := request.Start
	if f, ok := d.object.(*openFile); ok {
		start += f.origin(int(request.Whence))
	}
	l := fileLock{fileRange{d.inode, start + min(request.Len, 0), math.MaxInt64}, owner, request.Type}
	ensure(l.from >= 0 && uint16(l.kind) <= unix.F_UNLCK, unix.EINVAL)
	if request.Len != 0 {
		l.to = start + min(max(request.Len, 0), math.MaxInt64-start)
	}
	if command != unix.F_GETLK {
		ensure((l.kind != unix.F_RDLCK || d.readable()) && (l.kind != unix.F_WRLCK || d.writable()), unix.EBADF)
		return t.acquire(l, command == unix.F_SETLKW)
	}
	request.Type = unix.F_UNLCK
	if i := slices.IndexFunc(t.host.locks, l.conflicts); i >= 0 {
		held := t.host.locks[i]
		request = unix.Flock_t{Type: held.kind, Start: held.from, Pid: -1}
		if held.to != math.MaxInt64 {
			request.Len = held.to - held.from
		}
		if p, ok := held.owner.(*process); ok {
			request.Pid = int32(p.pid)
		}
	}
	store(t, t.args[2], request)
	return 0
}
