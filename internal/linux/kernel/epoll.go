//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

type epoll struct {
	base
	items []*epollItem
	// listed reports whether the latest process to run with the instance was given its items.
	listed bool
}

type epollItem struct {
	fd       int
	target   *description
	source   *base
	nested   *epoll
	event    unix.EpollEvent
	reported uint64 // the value of wakeups at the last report
	disabled bool
}

// wakeups grows whenever the target signals an event of interest. It is never 0.
func (it *epollItem) wakeups() uint64 {
	n := uint64(1)
	if it.event.Events&unix.EPOLLOUT != 0 {
		n += it.source.outputs
	}
	if it.event.Events&(unix.EPOLLIN|unix.EPOLLOUT) != unix.EPOLLOUT {
		n += it.source.inputs
	}
	if it.nested != nil {
		for _, inner := range it.nested.items {
			n += inner.wakeups()
		}
	}
	return n
}

func (it *epollItem) pending() uint32 {
	if it.disabled || it.event.Events&unix.EPOLLET != 0 && it.wakeups() == it.reported || it.target.refs == 0 {
		return 0
	}
	return it.target.events(it.event.Events)
}

func (e *epoll) poll() uint32 {
	return flagIf(slices.ContainsFunc(e.items, func(it *epollItem) bool { return it.pending() != 0 }), unix.POLLIN)
}

func (e *epoll) reaches(other *epoll) bool {
	return e == other || e != nil && slices.ContainsFunc(e.items, func(it *epollItem) bool {
		return it.nested.reaches(other)
	})
}

// collect returns up to limit events, and their items. If that leaves items unvisited, the next call starts with them.
func (e *epoll) collect(limit int) (events []unix.EpollEvent, items []*epollItem) {
	for i, it := range e.items {
		if len(events) == limit {
			e.items = slices.Concat(e.items[i:], e.items[:i])
			break
		}
		event := it.event
		event.Events = it.pending()
		it.reported = it.wakeups()
		if event.Events != 0 {
			it.disabled = it.event.Events&unix.EPOLLONESHOT != 0
			events, items = append(events, event), append(items, it)
		}
	}
	return events, items
}

func (e *epoll) dropClosed() {
	e.items = slices.DeleteFunc(e.items, func(it *epollItem) bool { return it.target.refs == 0 })
}

func sysEpollCreate(t *thread) int64 { return t.open(&epoll{}, unix.O_RDWR|t.arg(0)) }

func sysEpollCtl(t *thread) int64 {
	e, target, op := objectAt[*epoll](t, 0, unix.EINVAL), t.fd(2), t.arg(1)
	ensure(!target.seekable(), unix.EPERM)
	item := &epollItem{fd: t.arg(2), target: target, source: target.common()}
	if nested, ok := target.object.(*epoll); ok {
		ensure(nested != e, unix.EINVAL)
		ensure(!nested.reaches(e), unix.ELOOP)
		item.nested = nested
	}
	if op != unix.EPOLL_CTL_DEL {
		item.event = load[unix.EpollEvent](t, t.args[3])
	}
	e.dropClosed()
	i := slices.IndexFunc(e.items, func(it *epollItem) bool { return it.fd == item.fd && it.target == target })
	switch op {
	case unix.EPOLL_CTL_ADD:
		ensure(i < 0, unix.EEXIST)
		e.items = append(e.items, item)
	case unix.EPOLL_CTL_MOD:
		ensure(i >= 0, unix.ENOENT)
		e.items[i] = item
	case unix.EPOLL_CTL_DEL:
		ensure(i >= 0, unix.ENOENT)
		e.items = slices.Delete(e.items, i, i+1)
	default:
		return errno(unix.EINVAL)
	}
	e.notify(unix.POLLIN)
	return 0
}

func sysEpollWait(t *thread) int64 {
	e, timeout := objectAt[*epoll](t, 0, unix.EINVAL), milliseconds(t.arg(3))
	ensure(t.arg(2) > 0, unix.EINVAL)
	if t.call == unix.SYS_EPOLL_PWAIT2 {
		timeout = t.timeout(t.args[3], time.Nanosecond)
	}
	t.maskDuringCall(t.args[4])
	return t.awaitEpoll(e, t.deadline(timeout))
}

func (t *thread) awaitEpoll(e *epoll, deadline time.Duration) int64 {
	return t.await(&wait{
		deadline:     deadline,
		endsWithZero: true,
		epoll:        e,
		ready:        func() bool { return e.poll() != 0 },
		interrupt:    interrupted,
		finish: func() int64 {
			events, items := e.collect(t.arg(2))
			if t.tracee.Write(t.args[1], sliceBytes(events)) {
				return int64(len(events))
			}
			for _, it := range items { // the events stay pending
				it.reported, it.disabled = 0, false
			}
			return errno(unix.EFAULT)
		},
	})
}
