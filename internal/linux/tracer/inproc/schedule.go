//go:build linux && (amd64 || arm64)

package inproc

import (
	"syscall"
	"time"
	"unsafe"

	"raftsim/internal/linux/abi"
)

// at converts an address of the guest. If it is invalid, the access faults and the tracer leaves the call to the
// kernel model. A call therefore touches guest memory before it changes [Shared].
func at[T any](address uint64) *T { return *(**T)(unsafe.Pointer(&address)) }

func (s *Shared) current() *Thread { return &s.Threads[s.Current%MaxThreads] }

func (s *Shared) threads() []Thread { return s.Threads[:min(s.ThreadCount, MaxThreads)] }

func (t *Thread) context() *Context { return at[Context](t.Context) }

// Schedule handles the call that the current thread has just made, or from which it is [Woken]. It runs the process
// until a thread can continue, and then sets Next and clears Stop, or until the kernel model is needed.
func Schedule(s *Shared) {
	if s.Granted {
		s.run()
		return
	}
	t := s.current()
	if c := t.context(); c.Call < Calls && s.Direct[c.Call] {
		// This precedes every reason to stop or to switch, because the kernel model cannot execute most such calls.
		c.repeatDirectly()
		t.State, t.Changed = Ready, true
		s.Stop, s.Next = false, t.Context
		return
	}
	if t.State != Woken {
		t.State = Calling
	}
	t.Changed, s.Stop = true, true
	if s.Budget--; s.Budget < 0 {
		return
	}
	s.expire()
	if s.draw(SwitchOneIn) == 1 && !s.pick() {
		return
	}
	s.run()
}

// run executes calls and picks threads, until a thread can continue or the process must stop.
func (s *Shared) run() {
	for {
		switch t := s.current(); t.State {
		case Ready:
			s.Stop, s.Next = false, t.Context
			return
		case Calling, Woken:
			if !s.execute(t) {
				return
			}
		case Held:
			return
		default:
			if !s.pick() {
				return
			}
		}
	}
}

// draw returns a number in [0,n). The generator is xorshift64*, whose state 0 yields only zeros.
func (s *Shared) draw(n uint64) uint64 {
	x := s.Random
	x ^= x >> 12
	x ^= x << 25
	x ^= x >> 27
	s.Random = x
	return (x * 0x2545f4914f6cdd1d >> 32) * n >> 32
}

// pick chooses the current thread among the runnable ones. It reports false if the process must stop instead.
func (s *Shared) pick() bool {
	count := s.runnable()
	for ; count == 0; count = s.runnable() {
		if !s.advance() {
			return false
		}
	}
	threads, previous := s.threads(), s.Current
	next := previous
	for skip := s.draw(count) + 1; skip > 0; {
		if next++; int(next) >= len(threads) {
			next = 0
		}
		if threads[next].State >= Ready {
			skip--
		}
	}
	s.Current = next
	s.Stall = s.draw(s.StallOneIn) == 1
	return !s.Stall
}

func (s *Shared) runnable() (count uint64) {
	threads := s.threads()
	for i := range threads {
		if threads[i].State >= Ready {
			count++
		}
	}
	return count
}

// advance lets time pass until the next deadline, and reports whether that lies before the horizon.
func (s *Shared) advance() bool {
	s.findDeadline()
	if s.NextDeadline >= s.Horizon {
		return false
	}
	idle := max(0, s.NextDeadline-s.Now)
	s.Now += idle
	s.Idle += idle
	s.Offsets[clockProcess] -= idle
	s.Offsets[clockThread] -= idle
	s.expire()
	return true
}

func (t *Thread) waits() bool { return t.State >= Waiting && t.State < Ready }

func (s *Shared) findDeadline() {
	next, threads := Never, s.threads()
	for i := range threads {
		if threads[i].waits() {
			next = min(next, threads[i].Deadline)
		}
	}
	s.NextDeadline = next
}

// expire ends the waits whose deadline has passed.
func (s *Shared) expire() {
	if s.Now < s.NextDeadline {
		return
	}
	threads := s.threads()
	for i := range threads {
		switch t := &threads[i]; {
		case t.Deadline > s.Now:
		case t.State == Waiting || t.State == OnEpoll:
			t.finish(0)
		case t.State == OnFutex:
			t.finish(-errTimedOut)
		}
	}
	s.findDeadline()
}

// finish completes the thread's call.
func (t *Thread) finish(result int64) {
	t.context().Return(result)
	t.State, t.Changed = Ready, true
}

// wait suspends the thread for at most timeout.
func (s *Shared) wait(t *Thread, state State, timeout time.Duration) int64 {
	t.State, t.Deadline, t.Polls = state, Never, 0
	if timeout != Never {
		t.Deadline = s.Now + TimerSlack + timeout
		s.NextDeadline = min(s.NextDeadline, t.Deadline)
	}
	return suspended
}

// postpone lets the other threads run before the kernel model sees a call that will probably block, so that one stop
// serves them all. Time must not pass meanwhile, because the call may return at once.
func (s *Shared) postpone(t *Thread) int64 {
	if !s.NoSignals || s.InFlight || s.draw(SwitchOneIn) == 1 {
		return unanswered
	}
	t.State, s.Horizon = Deferred, 0
	return suspended
}

// fruitless reports whether a call that has returned at once could be part of a busy-wait loop.
func fruitless(call uint64, result int64) bool {
	return result == -errAgain || result == 0 && (call == abi.SysEpollWait || call == syscall.SYS_EPOLL_PWAIT)
}

// execute attempts the thread's call, and reports whether the process can go on.
func (s *Shared) execute(t *Thread) bool {
	c := t.context()
	call := c.Call
	if call >= Calls || s.CallCount >= MaxBudget || t.Polls > FreePolls {
		return false
	}
	switch result := s.answer(t, c); result {
	case unanswered:
		return false
	case suspended:
	default:
		t.finish(result)
		// The budget ends a loop that only reads the clock. Between two polls, Go's GC may wake sysmon with a futex.
		neutral := call == syscall.SYS_CLOCK_GETTIME || call == syscall.SYS_FUTEX
		if fruitless(call, result) {
			t.Polls++
		} else if !neutral {
			t.Polls = 0
		}
	}
	if t.Changed = true; t.State != Deferred {
		s.Journal[s.CallCount] = uint16(call)
		s.CallCount++
		s.Now += CallCost
	}
	return true
}
