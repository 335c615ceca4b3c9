//go:build linux && (amd64 || arm64)

package inproc

import (
	"syscall"
	"time"
	"unsafe"
)

const (
	// InputEvents and OutputEvents are the bits of [Descriptor.Ready] for each direction.
	InputEvents, OutputEvents = syscall.EPOLLIN | syscall.EPOLLRDNORM, syscall.EPOLLOUT | syscall.EPOLLWRNORM

	edgeTriggered = 1 << 31
	// PlainEvents are the bits of a registration that a [Watch] can represent.
	PlainEvents = edgeTriggered | 0xffff
)

func (s *Shared) watches() []Watch { return s.Watches[:min(s.WatchCount, MaxWatches)] }

// Can reports whether a descriptor is described, and has one of the abilities.
func (s *Shared) Can(fd uint32, abilities Abilities) bool {
	return fd < min(s.DescriptorCount, MaxDescriptors) && s.Descriptors[fd].Can&abilities != 0
}

// pending returns the events that a registration would report now.
func (s *Shared) pending(w *Watch) uint32 {
	if w.Removed || w.Events&edgeTriggered != 0 && !w.Fresh {
		return 0
	}
	return uint32(s.Descriptors[w.FD%MaxDescriptors].Ready) & (w.Events | syscall.EPOLLERR | syscall.EPOLLHUP)
}

func (s *Shared) epollWait(t *Thread, c *Context) int64 {
	fd, limit, timeout := uint32(c.Arg(0)), int32(c.Arg(2)), int32(c.Arg(3))
	woken, waiting := t.State == Woken, Waiting
	switch {
	case limit <= 0 || c.Call == syscall.SYS_EPOLL_PWAIT && c.Arg(4) != 0: // a signal mask
		return unanswered
	case timeout == 0 && s.InFlight:
		return unanswered
	case s.Can(fd, Listed):
		if count := s.collect(fd, c.Arg(1), int64(limit)); count != 0 {
			return count
		}
		waiting = OnEpoll
	case woken || timeout == 0 && (s.Signaled || !s.Can(fd, IdleEpoll)):
		return unanswered
	case !s.Can(fd, IdleEpoll):
		return s.postpone(t) // a read may have consumed the event
	}
	switch {
	case woken:
		t.State, s.NextDeadline = OnEpoll, min(s.NextDeadline, t.Deadline)
		return suspended
	case timeout == 0:
		return 0
	case timeout < 0:
		return s.wait(t, waiting, Never)
	}
	return s.wait(t, waiting, time.Duration(timeout)*time.Millisecond)
}

// collect reports the events of a Listed instance, and returns their number.
func (s *Shared) collect(epoll uint32, buffer uint64, limit int64) (count int64) {
	watches := s.watches()
	for i := range watches {
		w := &watches[i]
		if uint32(w.Epoll) != epoll || s.pending(w) == 0 {
			continue
		}
		if count == limit || s.InFlight { // the kernel model takes turns among too many events
			return unanswered
		}
		e := at[epollEvent](buffer + uint64(unsafe.Sizeof(epollEvent{}))*uint64(count))
		e.events, e.dataLow, e.dataHigh = s.pending(w), uint32(w.Data), uint32(w.Data>>32)
		count++
	}
	for i := range watches {
		if w := &watches[i]; w.Fresh && uint32(w.Epoll) == epoll {
			w.Fresh, w.Changed = false, true
		}
	}
	return count
}

func (s *Shared) epollControl(epoll, op, fd uint32, event uint64) int64 {
	switch {
	case !s.Can(epoll, Listed):
		return unanswered
	case s.Can(fd, File):
		return -errNotPermitted
	case !s.Can(fd, Pollable):
		return unanswered
	}
	var e epollEvent
	if op != syscall.EPOLL_CTL_DEL {
		e = *at[epollEvent](event)
	}
	w := s.findWatch(epoll, fd)
	switch {
	case e.events&^PlainEvents != 0:
		return unanswered
	case w == nil && op == syscall.EPOLL_CTL_ADD && s.WatchCount < MaxWatches:
		w = &s.Watches[s.WatchCount]
		s.WatchCount++
	case w == nil || op != syscall.EPOLL_CTL_MOD && op != syscall.EPOLL_CTL_DEL:
		return unanswered
	}
	w.Data, w.Events = uint64(e.dataHigh)<<32|uint64(e.dataLow), e.events
	w.Epoll, w.FD = uint16(epoll), uint16(fd)
	w.Fresh, w.Changed, w.Removed = true, true, op == syscall.EPOLL_CTL_DEL
	s.wakeWaiters(w)
	s.noteSignal()
	return 0
}

func (s *Shared) findWatch(epoll, fd uint32) *Watch {
	watches := s.watches()
	for i := range watches {
		if w := &watches[i]; uint32(w.Epoll) == epoll && uint32(w.FD) == fd && !w.Removed {
			return w
		}
	}
	return nil
}

// awaitsEdge reports whether a descriptor has an edge-triggered registration.
func (s *Shared) awaitsEdge(fd uint32) bool {
	watches := s.watches()
	for i := range watches {
		if w := &watches[i]; uint32(w.FD) == fd && w.Events&edgeTriggered != 0 && !w.Removed {
			return true
		}
	}
	return false
}

// signal wakes the threads that wait for input on a descriptor, or for output.
func (s *Shared) signal(fd uint32, output bool) {
	watches := s.watches()
	for i := range watches {
		w := &watches[i]
		interested := w.Events&(syscall.EPOLLIN|syscall.EPOLLOUT) != syscall.EPOLLOUT
		if output {
			interested = w.Events&syscall.EPOLLOUT != 0
		}
		if uint32(w.FD) == fd && interested {
			w.Fresh, w.Changed = true, true
			s.wakeWaiters(w)
		}
	}
	s.noteSignal()
}

func (s *Shared) wakeWaiters(w *Watch) {
	if s.pending(w) == 0 {
		return
	}
	threads := s.threads()
	for i := range threads {
		if t := &threads[i]; t.State == OnEpoll && uint32(t.context().Arg(0)) == uint32(w.Epoll) {
			t.State, t.Changed = Woken, true
		}
	}
}

// noteSignal keeps time from passing if the call may have ended a wait that only the kernel model knows.
func (s *Shared) noteSignal() {
	if s.Signaled = true; !s.Alone {
		s.Horizon = 0
	}
}
