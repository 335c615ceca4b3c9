//go:build linux && (amd64 || arm64)

package kernel

import (
	"errors"
	"hash/crc32"
	// determinism: only a PCG that is seeded from Env.Draw
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/netstack"
	"raftsim/internal/linux/kernel/vfs"
	"raftsim/internal/linux/source"
)

// Host is one boot of a simulated computer with one CPU. Guests run only inside Wake, Deliver and Synced.
type Host struct {
	machine *Machine
	env     Env
	config  Config
	err     error
	closed  bool

	// now is the time since boot as guests see it. It may be slightly ahead of outer, the event loop's time since boot.
	now, outer time.Duration
	bootTime   time.Duration // on the clock of env
	idle       time.Duration // the part of now in which no thread ran
	wallOffset time.Duration
	wallTimers []*intervalTimer // set to absolute times on the wall clock
	timers     timerHeap
	lastTimer  uint64
	requested  time.Duration // the pending Env.SetTimer
	running    bool

	processes []*process
	runnable  []*thread
	current   *thread
	stirred   bool // a waiting thread may have become ready
	busyCalls int  // since the host was last idle
	work      workMeter
	cpu       debt
	answered  uint32 // see chargeAnswered
	lastID    int
	futexes   []*futexWaiter
	// spinner is the thread that ran last, if it was preempted in a loop of spinLoop instructions.
	spinner  *thread
	spinLoop int
	// schedule is the state of the generator with which a running process picks its threads.
	schedule    uint64
	loan        loan
	lockWatcher func(source.Lock) time.Duration
	// treeEpoch counts the calls that may have changed where a path leads.
	treeEpoch uint64
	// dialed holds the local addresses of the open connections of Go code.
	dialed []netip.AddrPort

	fs          *vfs.FS
	dataDir     *vfs.Inode
	locks       []fileLock
	syncs       map[uint64]*syncGroup
	lastTicket  uint64
	mappedTimer *timer
	aio         map[aioID]*aioContext
	watches     []*watch
	lastCookie  uint32
	fileWatcher func(FileEvent)
	capture     capture

	net             *netstack.Stack
	abstractSockets map[string]*unixSocket
	unresolved      []string
	refused         []netip.AddrPort
	segments        []*segment

	entropy     rand.PCG
	digest      uint64
	unsupported []string
	buffer      []byte
}

// Wake runs the timers and threads that are due. Extra calls are harmless.
func (h *Host) Wake() {
	h.requested = never
	h.run(func() {})
}

// Deliver handles a packet from the network.
func (h *Host) Deliver(p *Packet) { h.run(func() { h.net.Deliver(p) }) }

// Synced handles the completion of a sync that the host started on its [Disk].
func (h *Host) Synced(ticket uint64, err error) { h.run(func() { h.finishSync(ticket, err) }) }

// After calls f once d has passed on the host's monotonic clock.
func (h *Host) After(d time.Duration, f func()) (cancel func()) {
	defer h.enter()()
	return networkEnv{h}.After(d, f)
}

// Listening returns the TCP ports that have a listener, in order.
func (h *Host) Listening() []uint16 { return h.net.Listening() }

// AwaitsDatagrams reports whether a UDP socket accepts datagrams from any sender.
func (h *Host) AwaitsDatagrams() bool { return h.net.AwaitsDatagrams() }

// Syncing reports whether a sync is in progress.
func (h *Host) Syncing() bool { return len(h.syncs) > 0 }

// Idle reports whether every thread waits for input, a sync or its own timeout.
func (h *Host) Idle() bool {
	return len(h.runnable) == 0 && !slices.ContainsFunc(h.processes, func(p *process) bool {
		return slices.ContainsFunc(p.threads, func(t *thread) bool { return t.stalled })
	})
}

// SetStalls replaces [Config.Stalls].
func (h *Host) SetStalls(s Stalls) { h.config.Stalls = s }

// Err returns the error that stopped the host, if any. It is always a limit of the simulator or of the real machine,
// such as a spin loop or excessive memory use.
func (h *Host) Err() error { return h.err }

// Unsupported lists the unimplemented system calls that guests have tried. Each returned an error, which many programs
// tolerate.
func (h *Host) Unsupported() []string { return slices.Clone(h.unsupported) }

// Digest returns a hash of the host's packets, output and file writes so far, with their times.
func (h *Host) Digest() uint64 { return h.digest }

// Kill ends all processes as SIGKILL does: peers see their connections close, and unsynced writes are kept.
func (h *Host) Kill() {
	defer h.enter()()
	for _, p := range slices.Clone(h.processes) {
		p.exited = nil
		p.end(exitBy(unix.SIGKILL))
	}
}

// Close powers the host off without notifying peers. Dirty mapped pages reach the [Disk] as unsynced writes. Further
// calls do nothing.
func (h *Host) Close() error {
	if h.closed {
		return nil
	}
	h.closed = true
	earlier := h.err
	h.err = nil
	h.Kill()
	err := errors.Join(h.err, h.fs.Close(), h.closeSegments())
	h.err = earlier
	h.machine.hosts = without(h.machine.hosts, h)
	return err
}

// fail stops the host, unless err is nil.
func (h *Host) fail(err error) {
	if h.err == nil {
		h.err = err
	}
}

// observe adds externally visible bytes to the digest.
func (h *Host) observe(data []byte) {
	sum := crc32.ChecksumIEEE(data)
	for _, v := range [...]uint64{uint64(h.now), uint64(len(data))<<32 | uint64(sum)} {
		h.digest = (h.digest ^ h.digest>>29 ^ v) * 0x9e3779b97f4a7c15
	}
	if h.tracing() {
		h.trace("output of %d bytes, CRC %08x: %.80q", len(data), sum, data)
	}
}

func (h *Host) randomBytes(n int) []byte {
	b := make([]byte, 0, n+8)
	for len(b) < n {
		b = le.AppendUint64(b, h.entropy.Uint64())
	}
	return b[:n]
}

// scratch returns a buffer that is valid until the next call.
func (h *Host) scratch(n int) []byte {
	h.buffer = slices.Grow(h.buffer[:0], n)
	return h.buffer[:n]
}

// networkEnv connects the TCP stack to its host.
type networkEnv struct{ h *Host }

func (e networkEnv) Now() time.Duration { return e.h.now }

func (e networkEnv) Draw(purpose string, n uint64) uint64 { return e.h.env.Draw(purpose, n) }

func (e networkEnv) Refused(to netip.AddrPort) { remember(&e.h.refused, to) }

func (e networkEnv) After(d time.Duration, f func()) func() {
	t := e.h.at(later(e.h.now, d), f)
	return func() { e.h.cancel(t) }
}

func (e networkEnv) Send(p *Packet) {
	h := e.h
	if h.closed {
		return
	}
	h.observe(p.Data)
	switch {
	case h.loan.delivering:
		h.loan.packets = append(h.loan.packets, p)
	case h.net.IsLocal(p.To.Addr()):
		h.at(h.now, func() { h.net.Deliver(p) })
	default:
		h.env.Send(p)
	}
}

func without[T comparable](list []T, x T) []T {
	if i := slices.Index(list, x); i >= 0 {
		return slices.Delete(list, i, i+1)
	}
	return list
}
