//go:build linux && amd64

package kernel

import (
	"cmp"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/tracer"
	"raftsim/internal/tracer/inproc"
)

// A running process schedules its own threads, and answers many of their calls, without a stop; see package inproc.
// This file describes the threads to it beforehand, and brings the model up to date afterwards.

// loan records what the running process has been told.
type loan struct {
	// serial distinguishes this loan from earlier ones.
	serial uint64
	// threads is parallel to [inproc.Shared.Threads].
	threads []*thread
	// changed is scratch space for indexes into threads.
	changed []int
}

// publish describes the process, which is about to run this thread.
func (t *thread) publish(s *inproc.Shared) {
	h := t.host
	t.settleWoken()
	h.loan.serial++
	s.Now, s.Budget, s.Prompt, s.Horizon = h.now, inproc.MaxBudget, h.outer+quantum, 0
	s.Idle, s.CallCount, s.LogUsed, s.DescriptorCount, s.Stall = 0, 0, 0, 0, false
	t.publishStats(s)
	s.Random, s.StallOneIn = h.schedule, h.config.Stalls.oneIn()
	for id := range s.Offsets {
		s.Offsets[id] = h.clockOffset(id)
	}
	alone := t.publishThreads(s)
	if s.InFlight = h.timers.next() <= h.now; s.InFlight {
		return
	}
	if alone {
		s.Horizon = h.horizon(0, h.outer+lookahead)
	}
	t.publishDescriptors(s)
}

// settleWoken completes the calls of the process's threads whose waits are over, so that it can switch to them.
func (p *process) settleWoken() {
	p.host.wakeReady()
	for i := 0; i < len(p.threads); i++ {
		if t := p.threads[i]; t.runnable && t.wait != nil && t.pending() == 0 {
			t.settle(t.dispatch)
		}
	}
	p.host.wakeReady()
}

// settle advances the call of a thread that has not been picked. It must not be one that the real kernel executes.
func (t *thread) settle(call func() int64) {
	picked := t.host.current
	t.host.current = t
	if result := runCall(call); result != blocked && !t.gone {
		t.complete(result)
	}
	t.host.current = picked
}

// publishThreads reports whether all runnable threads of the host are among those described.
func (t *thread) publishThreads(s *inproc.Shared) bool {
	h := t.host
	lent, runnable, waiters := h.loan.threads[:0], 0, 0
	s.NextDeadline, s.NoSignals = never, len(t.undirected) == 0
	add := func(member *thread, state inproc.State) {
		d := &s.Threads[len(lent)]
		*d = inproc.Thread{Context: member.tracee.Context(), ID: int32(member.tid), State: state}
		d.Mask, d.RobustList = uint64(member.mask), member.robust
		lent = append(lent, member)
		if state >= inproc.Ready {
			runnable++
			return
		}
		w := member.wait
		d.Deadline, s.NextDeadline = w.deadline, min(s.NextDeadline, w.deadline)
		if member.timer != nil {
			member.timer.loan = h.loan.serial
		}
		if f := w.futex; f != nil {
			d.Futex, d.Bits, d.Ticket = f.key.offset, f.bits, f.ticket
			waiters++
		}
	}
	add(t, inproc.Ready)
	for _, other := range t.threads {
		s.NoSignals = s.NoSignals && len(other.directed) == 0
		if state := other.state(); other != t && state != inproc.Absent && len(lent) < inproc.MaxThreads {
			add(other, state)
		}
	}
	for _, f := range h.futexes {
		if !f.woken && f.key.space == t.memory {
			waiters--
		}
	}
	s.Current, s.ThreadCount, s.AllWaiters, h.loan.threads = 0, uint32(len(lent)), waiters == 0, lent
	return runnable == len(h.runnable)
}

// state returns what the process may do with a thread that is not running.
func (t *thread) state() inproc.State {
	w := t.wait
	switch {
	case t.runnable && (w != nil || t.savedMask != nil || t.tracee.Spinning() || t.nextSignal() != 0):
		return inproc.Held
	case t.runnable && t.inCall:
		return inproc.Calling
	case t.runnable:
		return inproc.Ready
	case w == nil || t.stalled || t.savedMask != nil:
		return inproc.Absent
	case w.futex != nil && w.futex.key.space == t.memory && w.interrupt != nil:
		return inproc.OnFutex
	case w.endsWithZero:
		return inproc.Waiting
	}
	return inproc.Absent
}

// horizon returns the time of the first timer, at or below an index of the heap, that the running process does not
// handle itself, or the limit if that is earlier.
func (h *Host) horizon(index int, limit time.Duration) time.Duration {
	if index >= len(h.timers) || h.timers[index].at >= limit {
		return limit
	}
	if h.timers[index].loan != h.loan.serial {
		return h.timers[index].at
	}
	return h.horizon(2*index+2, h.horizon(2*index+1, limit))
}

// absorb applies what the process has done, and returns the thread that the stop concerns. The process can overwrite
// the shared memory, so indexes from there are bounded.
func (p *process) absorb(s *inproc.Shared, stop tracer.Stop) *thread {
	h := p.host
	lent, changed := h.loan.threads, h.loan.changed[:0]
	current := min(int(s.Current), len(lent)-1)
	if stop == (tracer.Stop{}) {
		s.Threads[current].State, s.Threads[current].Changed = inproc.Calling, true
	}
	h.now, h.schedule, h.current = max(h.now, s.Now), s.Random, lent[current]
	if s.Idle > 0 {
		h.idle += s.Idle
		h.busyCalls = 0
	}
	h.current.chargeAnswered(s.Journal[:min(s.CallCount, inproc.MaxBudget)])
	h.current.absorbDescriptors(s)
	for i := range lent {
		if s.Threads[i].Changed {
			changed = append(changed, i)
		}
	}
	// Waiters must join the futex queue in the order in which they arrived.
	slices.SortStableFunc(changed, func(a, b int) int { return cmp.Compare(s.Threads[a].Ticket, s.Threads[b].Ticket) })
	for _, i := range changed {
		lent[i].absorbState(&s.Threads[i])
	}
	h.loan.changed = changed
	return lent[current]
}

// absorbState replaces the state in which the thread was described.
func (t *thread) absorbState(d *inproc.Thread) {
	if t.gone {
		return
	}
	if w := t.wait; w != nil && w.futex != nil {
		t.host.futexes = without(t.host.futexes, w.futex)
	}
	t.endWait()
	t.setMask(sigset(d.Mask))
	t.robust = d.RobustList
	t.setRunnable(true)
	t.call, t.args = t.tracee.Call()
	t.inCall, t.spins = d.State != inproc.Ready, 0
	if d.Progressed {
		t.polls = 0
	}
	switch d.State {
	case inproc.Calling:
		t.arrive()
	case inproc.Deferred:
		if t.arrive(); t.runnable {
			t.settle(t.dispatch)
		}
	case inproc.Waiting:
		t.settle(func() int64 { return t.resumeWait(d.Deadline) })
	case inproc.OnFutex:
		t.settle(func() int64 { return t.waitFutex(futexKey{t.memory, d.Futex}, d.Bits, d.Deadline, true) })
	}
}

// resumeWait continues a wait that the process has begun.
func (t *thread) resumeWait(deadline time.Duration) int64 {
	switch t.call {
	case unix.SYS_NANOSLEEP:
		return t.sleepUntil(deadline, t.args[1])
	case unix.SYS_CLOCK_NANOSLEEP:
		return t.sleepUntil(deadline, t.remainderArg())
	}
	return t.awaitEpoll(objectAt[*epoll](t, 0, unix.EINVAL), deadline)
}

// answeredPerCall is the number of calls that a process answers itself for the work of one other call.
const answeredPerCall = 8

// chargeAnswered counts the calls that the process has answered itself. It samples them irregularly, because a fixed
// stride could miss a call of a loop altogether.
func (t *thread) chargeAnswered(calls []uint16) {
	const goldenRatio = 0x9e3779b9
	h := t.host
	for _, call := range calls {
		if h.answered += goldenRatio; h.answered < (1<<32)/answeredPerCall {
			h.busyCalls++
			t.charge(uint64(call), 1)
		}
	}
}
