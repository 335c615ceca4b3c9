//go:build linux && (amd64 || arm64)

package kernel

import (
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer"
)

const alwaysPolled = unix.POLLERR | unix.POLLHUP

// events returns the wanted events that hold now, and any error or hangup.
func (d *description) events(wanted uint32) uint32 {
	e := d.poll()
	e |= flagIf(e&unix.POLLIN != 0, unix.EPOLLRDNORM) | flagIf(e&unix.POLLOUT != 0, unix.EPOLLWRNORM)
	return e & (wanted | alwaysPolled)
}

// awaitEvents waits until scan finds something, and then calls finish. It writes the time left to remaining.
func (t *thread) awaitEvents(timeout, unit time.Duration, remaining uint64, scan func() int64, finish func()) int64 {
	end := later(t.host.now, timeout)
	leave := func(result int64) int64 {
		if remaining != 0 && timeout != 0 {
			t.tracee.Write(remaining, tracer.Bytes(new(toTimeValue(end-t.host.now, unit)))) // may be read-only
		}
		return result
	}
	return t.await(&wait{
		deadline:  t.deadline(timeout),
		ready:     func() bool { return scan() > 0 },
		interrupt: func() int64 { return leave(interrupted()) },
		finish: func() int64 {
			n := scan()
			finish()
			return leave(n)
		},
	})
}

func sysPoll(t *thread) int64 {
	list := loadSlice[unix.PollFd](t, t.args[0], t.arg(1))
	timeout, remaining := milliseconds(t.arg(2)), uint64(0)
	if t.call == unix.SYS_PPOLL {
		timeout, remaining = t.timeout(t.args[2], time.Nanosecond), t.args[2]
		t.maskDuringCall(t.args[3])
	}
	scan := func() (n int64) {
		for i := range list {
			item := &list[i]
			item.Revents = int16(flagIf(item.Fd >= 0, unix.POLLNVAL))
			if d := t.descriptor(int(item.Fd)); d != nil {
				item.Revents = int16(d.events(uint32(item.Events)))
			}
			if item.Revents != 0 {
				n++
			}
		}
		return n
	}
	return t.awaitEvents(timeout, time.Nanosecond, remaining, scan, func() { t.write(t.args[0], sliceBytes(list)) })
}

func sysSelect(t *thread) int64 {
	ensure(t.arg(0) >= 0, unix.EINVAL)
	count, unit := min(t.arg(0), max(len(t.fds), 1024)), time.Microsecond
	if t.call == unix.SYS_PSELECT6 {
		if unit = time.Nanosecond; t.args[5] != 0 {
			t.maskDuringCall(load[uint64](t, t.args[5]))
		}
	}
	var sets [3][]uint64
	var watched [3][]int
	for i := range sets {
		if t.args[1+i] == 0 {
			continue
		}
		sets[i] = loadSlice[uint64](t, t.args[1+i], (count+63)/64)
		for fd := range count {
			if sets[i][fd/64]>>(fd%64)&1 != 0 {
				ensure(t.descriptor(fd) != nil, unix.EBADF)
				watched[i] = append(watched[i], fd)
			}
		}
	}
	scan := func() (n int64) {
		for i, events := range [...]uint32{unix.POLLIN | alwaysPolled, unix.POLLOUT | unix.POLLERR, unix.POLLPRI} {
			clear(sets[i])
			for _, fd := range watched[i] {
				if d := t.descriptor(fd); d != nil && d.poll()&events != 0 {
					sets[i][fd/64] |= 1 << (fd % 64)
					n++
				}
			}
		}
		return n
	}
	return t.awaitEvents(t.timeout(t.args[4], unit), unit, t.args[4], scan, func() {
		for i, set := range sets {
			t.write(t.args[1+i], sliceBytes(set))
		}
	})
}
