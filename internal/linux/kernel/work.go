//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"path"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
)

// A run is bounded by counted work rather than by real time, so a seed that reaches a bound does so on every machine.
const (
	// defaultCallLimit is several minutes of CPU time.
	defaultCallLimit = 30_000_000
	// requestCalls is the work that a host may do for each request from outside.
	requestCalls = 1000
	// spinCalls is the work that finding a spin loop counts for, beyond one call per instruction.
	spinCalls = 20

	// A process counts as stuck once its repeated queries reach 1/loopShare of the call limit, or maxLoopCalls.
	loopShare, maxLoopCalls = 64, 200_000
	// loopRefund is the number of repeated queries that a new one, or a transfer of data, makes up for.
	loopRefund = 100
	// loopInterval is the average time between queries from which on a loop counts as polling rather than stuck.
	loopInterval = 200 * time.Microsecond
	// loopDelay slows a loop down, so that the event for which it waits has a few seconds to occur.
	loopDelay = 50 * time.Microsecond
)

// debt is an amount of work that time pays off.
type debt struct {
	amount int64
	since  time.Duration // when amount was last reduced
}

// add adds work, which may be negative, after subtracting one unit for each interval that has passed.
func (d *debt) add(work int64, now, interval time.Duration) {
	paid := (now - d.since) / interval
	d.since += paid * interval
	d.amount = max(0, max(0, d.amount-int64(paid))+work)
}

// workMeter enforces [Options.CallLimit] on a host.
type workMeter struct {
	debt
	// The remaining fields describe the work since the debt was last small.
	start  time.Duration
	total  int64
	byCall [spinning + 1]int64
}

// spinning takes the place of a call number for work that is no known call.
const spinning = 512

func (h *Host) addWork(work int64) {
	interval := never
	if rate := h.machine.options.CallRate; rate > 0 {
		interval = max(time.Second/time.Duration(rate), 1)
	}
	h.work.add(work, h.now, interval)
}

// CreditRequest is for requests that arrive as packets, which the host cannot tell from other traffic.
func (h *Host) CreditRequest() { h.creditRequest() }

// creditRequest allows for the work that a request from outside causes, on this host and on its peers.
func (h *Host) creditRequest() {
	for _, host := range h.machine.hosts {
		host.addWork(-requestCalls)
	}
}

// charge counts work for a call, and stops the host once it has done too much.
func (t *thread) charge(call uint64, work int64) {
	h := t.host
	m, limit := &h.work, h.machine.options.CallLimit
	h.addWork(work)
	h.machine.work.Calls += work
	if small := limit / 16; m.amount > small && m.amount-work <= small {
		*m = workMeter{debt: m.debt, start: h.now}
	}
	m.total += work
	m.byCall[min(call, spinning)] += work
	if m.amount <= limit {
		return
	}
	elapsed := (h.now - m.start).Round(time.Millisecond)
	if call == spinning && m.byCall[spinning] > m.total/2 {
		h.fail(t.unsupportedSpin(fmt.Errorf("%s: a thread has been in a spin loop %s for %v, and no other thread ends it",
			path.Base(t.exePath), t.tracee.SpinPlace(), elapsed)))
		return
	}
	h.fail(fmt.Errorf("%s: %w: %d system calls in %v, mostly %s; the program seems to loop or retry without a delay",
		path.Base(t.exePath), ErrCallLimit, m.total, elapsed, m.commonCalls()))
}

// cpuBurst is the CPU time, in multiples of [Options.SpinLimit], by which a host may exceed its steady allowance.
const cpuBurst = 6

// chargeCPU stops a host that computes without end while virtual time hardly advances. A loop that allocates escapes
// the spin limit through the system calls of its GC, and would take hours to reach the call limit. The allowance is one
// spin limit per virtual second. Only hosts with a call rate have it, because a batch job may compute for any time.
func (t *thread) chargeCPU(busy time.Duration) {
	h, o := t.host, &t.host.machine.options
	h.machine.work.CPU += busy
	if busy == 0 || o.CallRate == 0 {
		return
	}
	limit := max(o.SpinLimit.Milliseconds(), 1)
	h.cpu.add(busy.Milliseconds(), h.now, max(time.Second/time.Duration(limit), 1))
	if h.cpu.amount > cpuBurst*limit {
		h.fail(fmt.Errorf("%s used over %v of CPU time while virtual time hardly advanced; "+
			"it seems to be in an endless loop", path.Base(t.exePath), cpuBurst*o.SpinLimit))
	}
}

// commonCalls names the calls that account for most of the work.
func (m *workMeter) commonCalls() string {
	var numbers []uint64
	for number, work := range m.byCall[:spinning] {
		if work > m.total/20 {
			numbers = append(numbers, uint64(number))
		}
	}
	slices.SortStableFunc(numbers, func(a, b uint64) int { return cmp.Compare(m.byCall[b], m.byCall[a]) })
	var names []string
	for _, number := range numbers[:min(len(numbers), 4)] {
		names = append(names, callName(number))
	}
	return cmp.Or(strings.Join(names, ", "), "spin loops and unknown calls")
}

// loopDetector finds a process that keeps asking the same questions, long before the host reaches its call limit.
type loopDetector struct {
	debt
	recent [16]uint32 // hashes of the latest distinct queries
	next   int
}

// query describes the call if it only asks for something or has failed. Waiting is no query.
func (t *thread) query(result int64) (name string, ok bool) {
	switch t.call {
	case unix.SYS_OPENAT, abi.SysOpen:
		ok = result < 0
	case abi.SysStat, abi.SysLstat, unix.SYS_NEWFSTATAT, unix.SYS_STATX, abi.SysAccess, unix.SYS_FACCESSAT,
		unix.SYS_FACCESSAT2, abi.SysReadlink, unix.SYS_READLINKAT:
		ok = true
	case unix.SYS_GETPID, unix.SYS_GETPPID, unix.SYS_FSTAT:
		return "", true
	case unix.SYS_KILL:
		return "", t.arg(1) == 0
	case unix.SYS_READ, unix.SYS_RECVFROM, unix.SYS_RECVMSG:
		return "", result == 0 // ignores the end of the input
	case unix.SYS_CONNECT, unix.SYS_BIND, unix.SYS_ACCEPT, unix.SYS_ACCEPT4, abi.SysMkdir, unix.SYS_MKDIRAT:
		return "", result < 0 && result != errno(unix.EAGAIN) && result != errno(unix.EINPROGRESS)
	}
	if !ok {
		return "", false
	}
	// By now, legacy has moved the path of an older call to its successor's position.
	if t.pathAddress != t.args[1] || t.pathAddress == 0 {
		return "", true
	}
	return t.path[:min(len(t.path), 256)], true
}

func transfersData(call uint64) bool {
	switch call {
	case unix.SYS_READ, unix.SYS_READV, unix.SYS_PREAD64, unix.SYS_PREADV, unix.SYS_RECVFROM, unix.SYS_RECVMSG,
		unix.SYS_WRITE, unix.SYS_WRITEV, unix.SYS_PWRITE64, unix.SYS_PWRITEV, unix.SYS_SENDTO, unix.SYS_SENDMSG:
		return true
	}
	return false
}

// detectLoop examines a call that has completed.
func (t *thread) detectLoop(result int64) {
	h, d := t.host, &t.loops
	name, ok := t.query(result)
	if !ok {
		if result > 0 && transfersData(t.call) {
			d.add(-loopRefund, h.now, loopInterval)
			h.machine.work.Bytes += result
		}
		return
	}
	hash := crc32.ChecksumIEEE([]byte(name)) + uint32(t.call) + 1
	if !slices.Contains(d.recent[:], hash) {
		d.recent[d.next] = hash
		d.next = (d.next + 1) % len(d.recent)
		d.add(-loopRefund, h.now, loopInterval)
		return
	}
	loopCalls := min(h.machine.options.CallLimit/loopShare, maxLoopCalls)
	if d.add(1, h.now, loopInterval); d.amount > loopCalls/16 {
		h.now += loopDelay
	}
	if d.amount < loopCalls {
		return
	}
	if name != "" {
		name = fmt.Sprintf("%q", name)
	}
	h.fail(fmt.Errorf("%s is stuck in a loop: it repeated %s(%s) = %s over %d times; a loop that waits must sleep",
		path.Base(t.exePath), callName(t.call), name, describeResult(result), loopCalls))
}
