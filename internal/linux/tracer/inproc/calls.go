//go:build linux && (amd64 || arm64)

package inproc

import (
	"syscall"
	"time"

	"raftsim/internal/linux/abi"
)

// Values that a call may return in place of a result.
const (
	unanswered = -1<<63 + iota // only the kernel model can execute the call
	suspended                  // the thread's state has been set
)

const (
	errAgain, errTimedOut          = int64(syscall.EAGAIN), int64(syscall.ETIMEDOUT)
	errNoTerminal, errNotPermitted = int64(syscall.ENOTTY), int64(syscall.EPERM)

	clockRealtime, clockMonotonic, clockProcess, clockThread = 0, 1, 2, 3
)

// answer executes a call as the kernel model would. It leaves every unusual argument, and every error but those of
// normal operation, to the model.
func (s *Shared) answer(t *Thread, c *Context) int64 {
	switch c.Call {
	case syscall.SYS_FUTEX:
		return s.futex(t, c)
	case syscall.SYS_NANOSLEEP:
		return s.sleep(t, relative(c.Arg(0)))
	case syscall.SYS_CLOCK_NANOSLEEP:
		return s.clockSleep(t, c)
	case abi.SysEpollWait, syscall.SYS_EPOLL_PWAIT:
		return s.epollWait(t, c)
	case syscall.SYS_EPOLL_CTL:
		return s.epollControl(uint32(c.Arg(0)), uint32(c.Arg(1)), uint32(c.Arg(2)), c.Arg(3))
	case abi.SysPoll:
		if int32(c.Arg(2)) != 0 {
			return s.postpone(t)
		}
	case syscall.SYS_PPOLL, abi.SysSelect, syscall.SYS_PSELECT6:
		return s.postpone(t)
	case syscall.SYS_FSYNC, syscall.SYS_FDATASYNC:
		if s.Now <= s.Prompt && s.NoSignals { // the sync starts as of now, and takes time
			t.State = Deferred
			return suspended
		}
	case syscall.SYS_GETTID:
		return int64(t.ID)
	case syscall.SYS_RT_SIGPROCMASK:
		return s.sigprocmask(t, c)
	case syscall.SYS_RT_SIGACTION:
		return s.sigaction(uint32(c.Arg(0)), c.Arg(1), c.Arg(2))
	case syscall.SYS_SCHED_GETAFFINITY:
		if id := int32(c.Arg(0)); (id == 0 || id == t.ID) && int32(c.Arg(1)) >= 8 && c.Arg(2) != 0 {
			*at[uint64](c.Arg(2)) = 1 // a host has one CPU
			return 8
		}
	case syscall.SYS_CLOCK_GETTIME:
		return s.clockGettime(uint32(c.Arg(0)), c.Arg(1))
	case syscall.SYS_SYSINFO:
		return s.sysinfo(c.Arg(0))
	case syscall.SYS_SET_ROBUST_LIST:
		t.RobustList = c.Arg(0)
		return 0
	case abi.SysStat:
		return s.stat(c.Arg(0), c.Arg(1))
	default:
		if c.Call == sysFstatat && uint32(c.Arg(3)) == 0 {
			return s.stat(c.Arg(1), c.Arg(2))
		}
		if fd := uint32(c.Arg(0)); fd < min(s.DescriptorCount, MaxDescriptors) {
			return s.answerFor(t, c, fd)
		}
	}
	return unanswered
}

// invalid is a timeout that the kernel model must judge.
const invalid = time.Duration(-1)

// relative reads a timespec.
func relative(address uint64) time.Duration {
	if address == 0 {
		return invalid
	}
	v := at[[2]uint64](address)
	if v[0] > 1<<32 || v[1] >= uint64(time.Second) {
		return invalid
	}
	return time.Duration(v[0])*time.Second + time.Duration(v[1])
}

// until reads a timespec that holds an absolute time, and returns how far off that is.
func (s *Shared) until(address uint64, clock uint32) time.Duration {
	end := relative(address)
	if end == invalid {
		return invalid
	}
	return max(0, end-s.Offsets[clock]-s.Now)
}

func (s *Shared) sleep(t *Thread, d time.Duration) int64 {
	if d == invalid {
		return unanswered
	}
	return s.wait(t, Waiting, max(d, 1))
}

func (s *Shared) clockSleep(t *Thread, c *Context) int64 {
	const absolute = 1
	switch clock := uint32(c.Arg(0)); {
	case clock > clockMonotonic:
		return unanswered
	case c.Arg(1)&absolute != 0:
		return s.sleep(t, s.until(c.Arg(2), clock))
	}
	return s.sleep(t, relative(c.Arg(2)))
}

func (s *Shared) futex(t *Thread, c *Context) int64 {
	const wait, wake, waitBits, wakeBits, private, realtime, anyBits = 0, 1, 9, 10, 128, 256, 1<<32 - 1
	op, bits := uint32(c.Arg(1))&^realtime^private, uint32(anyBits)
	if op == waitBits || op == wakeBits {
		bits = uint32(c.Arg(5))
	}
	if !s.AllWaiters || c.Arg(0)%4 != 0 || bits == 0 {
		return unanswered
	}
	if op == wake || op == wakeBits {
		return s.wake(c.Arg(0), bits, max(int32(c.Arg(2)), 1))
	}
	timeout := Never
	switch {
	case op != wait && op != waitBits:
		return unanswered
	case c.Arg(3) == 0:
	case op == wait:
		timeout = relative(c.Arg(3))
	case c.Arg(1)&realtime != 0:
		timeout = s.until(c.Arg(3), clockRealtime)
	default:
		timeout = s.until(c.Arg(3), clockMonotonic)
	}
	switch {
	case timeout == invalid:
		return unanswered
	case *at[uint32](c.Arg(0)) != uint32(c.Arg(2)):
		return -errAgain
	case timeout == 0:
		return -errTimedOut
	}
	s.Tickets++
	t.Futex, t.Bits, t.Ticket = c.Arg(0), bits, s.Tickets
	return s.wait(t, OnFutex, timeout)
}

// wake ends the oldest waits for a futex.
func (s *Shared) wake(address uint64, bits uint32, limit int32) (woken int64) {
	for threads := s.threads(); woken < int64(limit); woken++ {
		var oldest *Thread
		for i := range threads {
			t := &threads[i]
			matches := t.State == OnFutex && t.Futex == address && t.Bits&bits != 0
			if matches && (oldest == nil || t.Ticket < oldest.Ticket) {
				oldest = t
			}
		}
		if oldest == nil {
			break
		}
		oldest.finish(0)
	}
	return woken
}

func (s *Shared) sigprocmask(t *Thread, c *Context) int64 {
	const block, unblock, set = 0, 1, 2
	const unblockable = 1<<(syscall.SIGKILL-1) | 1<<(syscall.SIGSTOP-1)
	mask := t.Mask
	switch how := uint32(c.Arg(0)); {
	case !s.NoSignals:
		return unanswered
	case c.Arg(1) == 0:
	case how == block:
		mask |= *at[uint64](c.Arg(1))
	case how == unblock:
		mask &^= *at[uint64](c.Arg(1))
	case how == set:
		mask = *at[uint64](c.Arg(1))
	default:
		return unanswered
	}
	if c.Arg(2) != 0 {
		*at[uint64](c.Arg(2)) = t.Mask
	}
	t.Mask = mask &^ unblockable
	return 0
}

func (s *Shared) sigaction(signal uint32, next, previous uint64) int64 {
	if !s.HasActions || !s.NoSignals || signal == 0 || int(signal) >= len(s.Actions) ||
		signal == uint32(syscall.SIGKILL) || signal == uint32(syscall.SIGSTOP) {
		return unanswered
	}
	action := s.Actions[signal]
	if next != 0 {
		action = *at[Action](next)
	}
	if previous != 0 {
		*at[Action](previous) = s.Actions[signal]
	}
	s.Actions[signal], s.SetActions = action, s.SetActions || next != 0
	return 0
}

func (s *Shared) clockGettime(clock uint32, result uint64) int64 {
	if int(clock) >= len(s.Offsets) || result == 0 {
		return unanswered
	}
	now := max(0, s.Now+s.Offsets[clock])
	v := at[[2]time.Duration](result)
	v[0], v[1] = now/time.Second, now%time.Second
	return 0
}

func (s *Shared) stat(name, result uint64) int64 {
	paths := s.Paths[:min(s.PathCount, MaxPaths)]
	for i := range paths {
		if paths[i].is(name) && result != 0 {
			*at[Status](result) = paths[i].Status
			return 0
		}
	}
	return unanswered
}

// is reports whether the string at an address is the path's name.
func (p *Path) is(name uint64) bool {
	for i := range p.Name {
		if b := p.Name[i]; b != *at[byte](name + uint64(i)) {
			break
		} else if b == 0 {
			return true
		}
	}
	return false
}

func (s *Shared) sysinfo(result uint64) int64 {
	if result == 0 {
		return unanswered
	}
	info := at[[len(s.System)]uint64](result)
	*info = s.System
	info[0] = uint64((s.Now + s.Offsets[clockMonotonic]) / time.Second)
	return 0
}
