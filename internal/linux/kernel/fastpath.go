//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/fileop"
	"raftsim/internal/linux/tracer"
	"raftsim/internal/linux/tracer/inproc"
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
	// watches is parallel to [inproc.Shared.Watches].
	watches []*epollItem
	// linked holds the descriptors that are [inproc.Linked]. epolls and ends are scratch space for descriptors.
	linked, epolls, ends []int
	// While delivering is set, packets are queued in packets, for delivery without a timer.
	delivering bool
	packets    []*Packet
	// outcome is that of the write at which the process has stopped for lack of permission.
	outcome fileop.Outcome
}

// publish describes the process, which is about to run this thread.
func (t *thread) publish(s *inproc.Shared) {
	h := t.host
	t.settleWoken()
	h.loan.serial++
	s.Now, s.Budget, s.Prompt, s.Horizon = h.now, t.budget(), h.outer+quantum, 0
	s.Idle, s.CallCount, s.LogUsed, s.Shortfall, s.Stall, s.Signaled = 0, 0, 0, 0, false, false
	s.DescriptorCount, s.WatchCount, s.InputsUsed, s.Alone = 0, 0, 0, true
	h.loan.watches, h.loan.linked = h.loan.watches[:0], h.loan.linked[:0]
	t.publishStats(s)
	s.AskToWrite, s.Granted, h.loan.outcome = h.fs.Intercepted(), false, fileop.Succeed
	if s.AskToWrite {
		h.machine.tracer.Permit = t.permitWrite
	}
	if s.HasActions, s.SetActions = t.settingActions, false; s.HasActions {
		s.Actions, t.settingActions = t.actions, false
	}
	s.Random, s.StallOneIn = h.schedule, h.config.Stalls.oneIn()
	for id := range s.Offsets {
		s.Offsets[id] = h.clockOffset(id)
	}
	if s.InFlight = h.timers.next() <= h.now; !s.InFlight && !h.machine.options.StopEveryCall {
		t.publishDescriptors(s)
	}
	if t.publishThreads(s) && !s.InFlight {
		s.Horizon = h.horizon(0, h.outer+lookahead)
	}
	for _, p := range h.processes {
		s.Alone = s.Alone && (p == t.process || !slices.ContainsFunc(p.threads, (*thread).awaitsObject))
	}
}

// awaitsObject reports whether the thread's wait could end because of a call on a descriptor.
func (t *thread) awaitsObject() bool {
	return t.wait != nil && t.wait.ready != nil && t.wait.futex == nil
}

// awaitsListed reports whether the thread waits for an epoll instance whose events its process can probably collect.
func (t *thread) awaitsListed() bool {
	if t.wait == nil || t.wait.epoll == nil || !t.wait.epoll.listed || t.call == unix.SYS_EPOLL_PWAIT2 {
		return false
	}
	d := t.descriptor(t.arg(0))
	return d != nil && d.object == t.wait.epoll && t.savedMask == nil
}

// collectsEvents reports whether a runnable thread is left to collect its epoll events itself, which spares the model a
// copy into its memory.
func (t *thread) collectsEvents() bool {
	h := t.host
	return t.awaitsListed() && t.pending() == 0 && h.now < min(t.wait.deadline, h.timers.next())
}

// settleWoken completes the calls of the process's threads whose waits are over, so that it can switch to them.
func (p *process) settleWoken() {
	p.host.wakeReady()
	for i := 0; i < len(p.threads); i++ {
		if t := p.threads[i]; t.runnable && t.wait != nil && t.pending() == 0 && !t.collectsEvents() {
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
		d.Mask, d.RobustList, d.Polls = uint64(member.mask), member.robust, member.polls
		lent = append(lent, member)
		if state >= inproc.Ready {
			if runnable++; state != inproc.Woken {
				return
			}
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
	if t.wait != nil {
		add(t, inproc.Woken)
	} else {
		add(t, inproc.Ready)
	}
	for _, other := range t.threads {
		if s.NoSignals = s.NoSignals && len(other.directed) == 0; other == t {
			continue
		}
		state := other.state(s)
		if state != inproc.Absent && len(lent) < inproc.MaxThreads {
			add(other, state)
		} else {
			state = inproc.Absent
		}
		s.Alone = s.Alone && (state >= inproc.OnEpoll || !other.awaitsObject())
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
func (t *thread) state(s *inproc.Shared) inproc.State {
	w := t.wait
	switch {
	case t.runnable && t.collectsEvents():
		return inproc.Woken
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
	case t.awaitsListed() && s.Can(uint32(t.args[0]), inproc.Listed):
		return inproc.OnEpoll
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
	if s.HasActions && s.SetActions {
		p.actions = s.Actions
	}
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
	t.inCall, t.spins, t.polls = d.State != inproc.Ready, 0, d.Polls
	switch d.State {
	case inproc.Calling:
		t.arrive()
	case inproc.Deferred:
		if t.arrive(); t.runnable {
			t.settle(t.dispatch)
		}
	case inproc.Waiting, inproc.OnEpoll, inproc.Woken:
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
	if h.tracing() {
		t.traceAnswered(calls)
	}
	for _, call := range calls {
		if h.answered += goldenRatio; h.answered < (1<<32)/answeredPerCall {
			h.busyCalls++
			t.charge(uint64(call), 1)
		}
	}
}
