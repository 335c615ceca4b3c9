//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"math/bits"
	"slices"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer"
)

const (
	maxSignal, firstRealtime      = 64, 32
	handlerDefault, handlerIgnore = 0, 1

	// Values of si_code.
	codeUser, codeKernel, codeTimer, codeThread          = 0, 0x80, -2, -6
	childExited, childKilled, childStopped, childResumed = 1, 2, 5, 6
)

type sigset uint64

const (
	unblockable      sigset = 1<<(unix.SIGKILL-1) | 1<<(unix.SIGSTOP-1)
	stopSignals      sigset = 1<<(unix.SIGSTOP-1) | 1<<(unix.SIGTSTP-1) | 1<<(unix.SIGTTIN-1) | 1<<(unix.SIGTTOU-1)
	ignoredByDefault sigset = 1<<(unix.SIGCHLD-1) | 1<<(unix.SIGCONT-1) | 1<<(unix.SIGURG-1) | 1<<(unix.SIGWINCH-1)
)

func only(signal int32) sigset         { return 1 << (signal - 1) }
func (s sigset) has(signal int32) bool { return s&only(signal) != 0 }

// first returns the lowest signal, or 0.
func (s sigset) first() int32 {
	if s == 0 {
		return 0
	}
	return int32(bits.TrailingZeros64(uint64(s))) + 1
}

type signalQueue []*tracer.Siginfo

func (q signalQueue) set() (s sigset) {
	for _, info := range q {
		s |= only(info.Signal)
	}
	return s
}

func (q *signalQueue) take(signal int32) *tracer.Siginfo {
	for _, info := range *q {
		if info.Signal == signal {
			*q = without(*q, info)
			return info
		}
	}
	return nil
}

// queue returns a thread's pending signals or, for nil, those of the process.
func (p *process) queue(t *thread) *signalQueue {
	if t == nil {
		return &p.undirected
	}
	return &t.directed
}

func (p *process) ignores(signal int32) bool {
	handler := p.actions[signal].Handler
	return handler == handlerIgnore || handler == handlerDefault && ignoredByDefault.has(signal)
}

func (p *process) stopsAt(signal int32) bool {
	return stopSignals.has(signal) && p.actions[signal].Handler == handlerDefault
}

// blocks reports whether a thread or, for nil, every thread blocks a signal.
func (p *process) blocks(target *thread, signal int32) bool {
	if target != nil {
		return target.mask.has(signal)
	}
	return !slices.ContainsFunc(p.threads, func(t *thread) bool { return !t.mask.has(signal) })
}

// discard removes pending signals from the process and all its threads.
func (p *process) discard(set sigset) {
	for _, t := range p.threads {
		for t.pending()&set != 0 {
			t.takeSignal((t.pending() & set).first())
		}
	}
}

// signal sends a signal to one thread or, if target is nil, to the process. A handler runs when the thread's current
// call returns, and therefore at the same instruction in every run.
func (p *process) signal(target *thread, info *tracer.Siginfo) {
	s, q := info.Signal, p.queue(target)
	if s == 0 || p.dead {
		return
	}
	if info.Code == codeUser && int(info.PID) != p.pid {
		p.signaled |= only(s)
	}
	if s == int32(unix.SIGCONT) {
		if p.discard(stopSignals); p.stopped {
			p.setStopped(false, s)
		}
	}
	switch {
	case s == int32(unix.SIGKILL):
		p.die(unix.SIGKILL)
	case p.stopsAt(s) && !p.blocks(target, s):
		p.setStopped(true, s)
	case p.ignores(s) && !cmp.Or(target, p.threads[0]).mask.has(s):
	case s >= firstRealtime || !q.set().has(s):
		*q = append(*q, info)
		p.host.stirred = true
		for _, slot := range p.fds {
			if slot.description != nil {
				if f, ok := slot.object.(*signalfd); ok {
					f.owner = p
					f.notify(unix.POLLIN)
				}
			}
		}
	}
}

func (p *process) setStopped(stopped bool, signal int32) {
	p.stopped = stopped
	for _, t := range p.threads {
		t.setRunnable(!stopped)
	}
	if stopped {
		p.report(childStopped, int(signal))
	} else {
		p.report(childResumed, int(signal))
	}
}

func (t *thread) pending() sigset { return t.directed.set() | t.undirected.set() }

func (t *thread) takeSignal(signal int32) *tracer.Siginfo {
	if info := t.directed.take(signal); info != nil {
		return info
	}
	return t.undirected.take(signal)
}

// nextSignal returns the signal that the thread must act on, or 0, and discards ignored ones. A signal to the process
// goes to its first thread that does not block it.
func (t *thread) nextSignal() int32 {
	for len(t.directed)+len(t.undirected) > 0 && !t.gone {
		set := t.undirected.set()
		for _, earlier := range t.threads[:slices.Index(t.threads, t)] {
			set &= earlier.mask
		}
		s := ((set | t.directed.set()) &^ t.mask).first()
		if s == 0 || !t.ignores(s) {
			return s
		}
		t.takeSignal(s)
	}
	return 0
}

func (t *thread) setMask(mask sigset) {
	t.mask = mask &^ unblockable
	t.host.stirred = t.host.stirred || len(t.undirected) > 0
}

// maskDuringCall applies the optional mask of ppoll and similar calls.
func (t *thread) maskDuringCall(addr uint64) {
	if addr != 0 {
		t.savedMask = new(t.mask)
		t.setMask(load[sigset](t, addr))
	}
}

func (t *thread) deliverSignals() {
	for s := t.nextSignal(); s != 0 && !t.stopped; s = t.nextSignal() {
		t.deliver(t.takeSignal(s))
	}
}

func (t *thread) deliverFault(info *tracer.Siginfo) {
	if t.mask.has(info.Signal) || t.ignores(info.Signal) {
		t.die(unix.Signal(info.Signal))
		return
	}
	t.deliver(info)
}

func (t *thread) deliver(info *tracer.Siginfo) {
	s := info.Signal
	action, restore := t.actions[s], *cmp.Or(t.savedMask, &t.mask)
	t.savedMask = nil
	if t.host.tracing() {
		t.host.trace("thread %d receives signal %d", t.tid, s)
	}
	if t.stopsAt(s) {
		t.setMask(restore)
		t.setStopped(true, s)
		return
	}
	if action.Handler == handlerDefault {
		t.die(unix.Signal(s))
		return
	}
	if !t.tracee.EnterHandler(action, info, uint64(restore)) {
		t.die(unix.SIGSEGV)
		return
	}
	t.setMask(t.mask | sigset(action.Mask))
	if action.Flags&tracer.ActionNoDefer == 0 {
		t.setMask(t.mask | only(s))
	}
	if action.Flags&tracer.ActionResetHand != 0 {
		t.actions[s].Handler = handlerDefault
	}
}

func sysSigreturn(t *thread) int64 {
	mask, ok := t.tracee.LeaveHandler()
	if !ok {
		t.die(unix.SIGSEGV)
	}
	t.setMask(sigset(mask))
	return unchanged
}

func sysSigaction(t *thread) int64 {
	s := int32(t.args[0])
	ensure(s > 0 && s <= maxSignal, unix.EINVAL)
	old := t.actions[s]
	if t.args[1] != 0 {
		ensure(!unblockable.has(s), unix.EINVAL)
		t.actions[s] = load[tracer.Action](t, t.args[1])
		if t.ignores(s) {
			t.discard(only(s))
		}
	}
	store(t, t.args[2], old)
	return 0
}

func sysSigprocmask(t *thread) int64 {
	old := t.mask
	if t.args[1] != 0 {
		set := load[sigset](t, t.args[1])
		masks := [...]sigset{unix.SIG_BLOCK: old | set, unix.SIG_UNBLOCK: old &^ set, unix.SIG_SETMASK: set}
		ensure(uint(t.arg(0)) < uint(len(masks)), unix.EINVAL)
		t.setMask(masks[t.arg(0)])
	}
	store(t, t.args[2], old)
	return 0
}

func sysSigpending(t *thread) int64 {
	store(t, t.args[0], t.pending()&t.mask)
	return 0
}

func sysPause(t *thread) int64 { return t.await(&wait{deadline: never, interrupt: interrupted}) }

func sysSigsuspend(t *thread) int64 {
	t.maskDuringCall(t.args[0])
	return sysPause(t)
}

func sysSigtimedwait(t *thread) int64 {
	set := load[sigset](t, t.args[0])
	return t.await(&wait{
		deadline:  t.deadline(t.timeout(t.args[2], time.Nanosecond)),
		ready:     func() bool { return t.pending()&set != 0 },
		interrupt: interrupted,
		finish: func() int64 {
			info := t.takeSignal((t.pending() & set).first())
			ensure(info != nil, unix.EAGAIN)
			store(t, t.args[1], *info)
			return int64(info.Signal)
		},
	})
}

func (t *thread) siginfo(signal int, code int32) *tracer.Siginfo {
	ensure(signal >= 0 && signal <= maxSignal, unix.EINVAL)
	return &tracer.Siginfo{Signal: int32(signal), Code: code, PID: int32(t.pid), UID: int32(t.uid.real)}
}

// sysKill sees only the processes of the same host: IDs are virtual, and never reach the real kernel.
func sysKill(t *thread) int64 {
	result := errno(unix.ESRCH)
	for _, p := range slices.Clone(t.host.processes) {
		if t.selects(t.arg(0), p) {
			p.signal(nil, t.siginfo(t.arg(1), codeUser))
			result = 0
		}
	}
	return result
}

func sysTkill(t *thread) int64 { return t.signalThread(0, t.arg(0), t.siginfo(t.arg(1), codeThread)) }

func sysTgkill(t *thread) int64 {
	return t.signalThread(t.arg(0), t.arg(1), t.siginfo(t.arg(2), codeThread))
}

func (t *thread) signalThread(pid, tid int, info *tracer.Siginfo) int64 {
	target := t.host.findThread(tid)
	ensure(target != nil && (pid == 0 || pid == target.pid), unix.ESRCH)
	target.signal(target, info)
	return 0
}

// queuedInfo reads the signal number in argument i and the siginfo after it.
func (t *thread) queuedInfo(i int) *tracer.Siginfo {
	info := load[tracer.Siginfo](t, t.args[i+1])
	info.Signal = t.siginfo(t.arg(i), 0).Signal
	return &info
}

func sysSigqueue(t *thread) int64 {
	t.processAt(0).signal(nil, t.queuedInfo(1))
	return 0
}

func sysTgsigqueue(t *thread) int64 { return t.signalThread(t.arg(0), t.arg(1), t.queuedInfo(2)) }

// signalfd polls the signals of the process that last received one while holding it.
type signalfd struct {
	base
	owner *process
	set   sigset
}

func (f *signalfd) poll() uint32 {
	ready := slices.ContainsFunc(f.owner.threads, func(t *thread) bool { return t.pending()&f.set != 0 })
	return flagIf(ready, unix.POLLIN)
}

func (f *signalfd) read(n int, _ bool) (m message, err error) {
	const size = int(unsafe.Sizeof(unix.SignalfdSiginfo{}))
	ensure(n >= size, unix.EINVAL)
	f.owner = f.host.current.process
	for _, t := range f.owner.threads {
		for len(m.data)+size <= n && t.pending()&f.set != 0 {
			info := t.takeSignal((t.pending() & f.set).first())
			m.data = append(m.data, tracer.Bytes(&unix.SignalfdSiginfo{
				Signo: uint32(info.Signal), Code: info.Code, Pid: uint32(info.PID), Uid: uint32(info.UID),
				Status: int32(info.Value), Int: int32(info.Value), Ptr: info.Value,
			})...)
		}
	}
	if len(m.data) == 0 {
		return m, unix.EAGAIN
	}
	return m, nil
}

func sysSignalfd(t *thread) int64 {
	set := load[sigset](t, t.args[1])
	if t.arg(0) == -1 {
		return t.open(&signalfd{owner: t.process, set: set}, unix.O_RDWR|t.arg(3))
	}
	f := objectAt[*signalfd](t, 0, unix.EINVAL)
	f.set = set
	f.notify(unix.POLLIN)
	return int64(t.arg(0))
}
