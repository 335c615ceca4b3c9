package native

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/activity"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/wal"
	"raftsim/sim"
)

// wakeTimer drives the kernel. Timer 0 stays free, because scenarios fire it to force an election.
const wakeTimer nodeenv.TimerID = 1

const (
	restartDelay = 10 * time.Millisecond
	maxWarnings  = 8
)

// stalls delays a thread now and then, briefly enough for every scenario's deadlines.
func stalls() kernel.Stalls { return kernel.Stalls{OneIn: 500, Max: 2 * time.Millisecond} }

// Host is one boot of a simulated computer. A subject embeds a node's main host, and adds Request to obtain a
// [nodeenv.Process]. [Host.AddHost] and [Host.NewService] create the other kinds.
type Host struct {
	// ID is [raftdef.None] for a service.
	ID raftdef.NodeID
	// Name is empty for a node's main host.
	Name       string
	Env        Env
	Kernel     *kernel.Host
	simulation *simulation
	// Label, if set, wraps each packet for another node. The receiving process must unwrap it for [Host.Receive].
	Label func(*kernel.Packet) nodeenv.Message
	// Locate, if set, replaces [NodeAt].
	Locate func(netip.Addr) raftdef.NodeID
	// Stalls, if set, reports whether the syncs of a file have to wait for [Host.ResumeSyncs].
	Stalls  func(path string) bool
	stalled []stalledSync
	// Title names the host in progress lines. The default is the result of String.
	Title string
	// BusyLoop is set once a program has kept busy-waiting.
	BusyLoop *kernel.BusyLoop
	meter    *activity.Meter

	// index is the host's place in its group, and number that of a service among all services.
	group         *group
	index, number int
	wakeAt        time.Duration
	addrs         []netip.Addr
	unreachable   []netip.AddrPort

	// output holds the latest lines of all programs on the host.
	output        Tail
	closed        bool
	keepsPower    bool
	earlierFaults uint64
	// aborts covers the lines since the first disk error of this boot.
	aborts threadAborts
}

// Boot powers a node on and loads its disk.
func Boot(id raftdef.NodeID, env nodeenv.Env, programs *Programs) (*Host, error) {
	h, err := NewHost(id, env)
	if err != nil {
		return nil, err
	}
	return h, h.PowerOn(programs, func(*kernel.Config) {})
}

// NewHost returns a host without a kernel. [Host.PowerOn] completes it.
func NewHost(id raftdef.NodeID, nodeEnv nodeenv.Env) (*Host, error) {
	env, ok := nodeEnv.(Env)
	if !ok {
		return nil, errors.New("native programs run only in the simulator")
	}
	h := &Host{ID: id, Env: env, earlierFaults: env.World().DiskFaults(id)}
	(&group{env: env}).add(h)
	var err error
	if h.simulation, err = simulationOf(env); err != nil {
		h.Abort(err)
		return nil, err
	}
	return h, nil
}

// PowerOn boots the kernel, whose configuration configure may change, and loads the disk.
func (h *Host) PowerOn(programs *Programs, configure func(*kernel.Config)) (err error) {
	names := map[string]netip.Addr{}
	for other := raftdef.NodeID(1); int(other) <= h.Env.World().Nodes(); other++ {
		names[other.String()] = Addr(other)
	}
	config := kernel.Config{
		Name: h.ID.String(), Addr: Addr(h.ID), Hosts: names, Mounts: programs.mounts, Stalls: stalls(),
		Consulted: programs.consult, Busy: h.busy, Unrecognized: h.Warn, Observer: h.observer(),
		LocksMissed: func(err error) { h.simulation.locksMissed = err }, Lossy: h.lossy,
	}
	h.Title, h.meter = cmp.Or(h.Title, h.String()), programs.Meter
	env := kernelEnv{h.Env, h}
	if !h.IsService() {
		config.Disk, config.DiskPrefix = env, h.diskPrefix()
	}
	configure(&config)
	h.addrs = append([]netip.Addr{config.Addr}, config.ExtraAddrs...)
	h.Kernel, err = bootReporting(h.simulation.machine, env, config, &h.simulation.assertions, h.ID, h.Warn)
	if err != nil {
		h.Abort(err)
		return err
	}
	if h.Name == "" {
		h.simulation.hosts[h.ID] = h
	}
	return nil
}

// diskPrefix separates the host's directories from those of the node's other hosts.
func (h *Host) diskPrefix() string {
	if h.Name == "" {
		return ""
	}
	return "/" + h.Name + ":"
}

// String returns the host's name in logs and errors: n1, "n1 NAME" for a further host, or the name of a service.
func (h *Host) String() string {
	switch {
	case h.IsService():
		return h.Name
	case h.Name == "":
		return h.ID.String()
	}
	return h.ID.String() + " " + h.Name
}

// Receive implements [nodeenv.Process].
func (h *Host) Receive(_ raftdef.NodeID, m nodeenv.Message) {
	if p, ok := m.(*kernel.Packet); ok {
		h.group.deliver(p)
	}
}

// Pristine reports whether the node has seen neither a crash, nor a disk error, nor data from outside. A program that
// exits in this state was started wrongly.
func (h *Host) Pristine() bool {
	w := h.Env.World()
	return w.Boots(h.ID) == 1 && w.DiskFaults(h.ID) == 0 && !h.group.contacted
}

// Timer implements [nodeenv.Process].
func (h *Host) Timer(nodeenv.TimerID) { h.group.wake() }

// NextDeadline lets [sim.World.NextDeadline] see the timeouts of the threads on all hosts of the node.
func (h *Host) NextDeadline(notBefore time.Duration) (time.Duration, bool) {
	next := never
	for _, member := range h.group.running() {
		if at, found := member.Kernel.NextDeadline(notBefore); found {
			next = min(next, at)
		}
	}
	return next, next != never
}

// WallClockStepped is called by the simulator after a step that only the wall clocks of the node's hosts follow.
func (h *Host) WallClockStepped(by time.Duration) {
	for _, member := range h.group.hosts { // first, because any kernel may arm the shared timer
		if member.wakeAt != never {
			member.wakeAt += by
		}
	}
	for _, member := range h.group.running() {
		member.Kernel.WallClockStepped(by)
	}
}

// TimerName names the host's only timer in traces. It serves all threads and TCP connections.
func (*Host) TimerName() string { return "kernel timer" }

// Synced implements [nodeenv.Process].
func (h *Host) Synced(ticket wal.SyncTicket, err error) { h.group.synced(ticket, err) }

// afterRun adds the guests' output to the fingerprint, so that two runs differ from the first differing byte on.
func (h *Host) afterRun() {
	h.Env.World().Mix(h.Kernel.Digest())
	if err := h.Kernel.Err(); err != nil {
		h.Abort(err)
	}
}

// KeepPower makes every crash a kill of the processes, whatever the disk is set to. It must be called for all nodes.
func (h *Host) KeepPower() {
	h.keepsPower = true
	h.Env.World().KeepDrives()
}

// LosesPower reports whether a crash at this moment is a power failure.
func (h *Host) LosesPower() bool {
	return !h.keepsPower && h.Env.World().Disk(h.ID).Unsynced != sim.FateKept
}

// Close is a crash. If the disk keeps unsynced writes, only the processes die and their peers see connections close.
// Otherwise the power fails, and the peers hear nothing.
func (h *Host) Close() (err error) {
	w := h.Env.World()
	for _, member := range h.group.running() {
		if !member.closed && !w.Stopped() && !h.LosesPower() {
			member.Kernel.Kill()
		}
		member.closed = true
		err = errors.Join(err, member.Kernel.Close())
	}
	return err
}

// Log adds a line to the log of the run.
func (h *Host) Log(line string) {
	h.output.Add(line)
	if h.diskFailed() {
		h.aborts.add(line)
	}
	switch {
	case !h.Env.Logging():
	case h.Name == "":
		h.Env.Log(h.String() + " " + line)
	default:
		h.Env.Log(h.String() + ": " + line)
	}
}

// Output returns the latest lines of the host's log.
func (h *Host) Output() string { return h.output.String() }

// Warn adds a line to the log, and once to the result of the run.
func (h *Host) Warn(text string) {
	h.Log("raftsim: " + text)
	h.simulation.warn(h.ID, h.String()+": "+text)
}

// WarnOfProgram is like [Host.Warn], but names no host, so that the result has one line for all of them.
func (h *Host) WarnOfProgram(text string) {
	h.Log("raftsim: " + text)
	h.simulation.warn(raftdef.None, text)
}

func (s *simulation) warn(id raftdef.NodeID, text string) {
	if warnings := s.warnings[id]; !slices.Contains(warnings, text) && len(warnings) < maxWarnings {
		s.warnings[id] = append(warnings, text)
	}
}

// Warnings returns the lines that have been passed to [Host.Warn].
func (s *simulation) Warnings() []string {
	var all []string
	for _, id := range slices.Sorted(maps.Keys(s.warnings)) {
		all = append(all, s.warnings[id]...)
	}
	return all
}

// LocksMissed returns the reason why the run could not watch the locks of a program, or nil.
func (s *simulation) LocksMissed() error { return s.locksMissed }

// Abort ends the run with an error instead of a violation.
func (h *Host) Abort(err error) {
	h.Env.Abort(fmt.Errorf("%v: %w", h, h.Explain(err)), h.output.String())
}

// Explain adds to an error the unsupported system calls that may have caused it.
func (h *Host) Explain(err error) error {
	if h.Kernel != nil && len(h.Kernel.Unsupported()) > 0 {
		err = fmt.Errorf("%w (it tried system calls that raftsim does not support: %s)",
			err, strings.Join(h.Kernel.Unsupported(), ", "))
	}
	return err
}

// Work returns the work that all hosts of the run have done.
func (h *Host) Work() kernel.Work { return h.simulation.machine.Work() }

func (h *Host) busy(loop kernel.BusyLoop) {
	h.BusyLoop = &loop
	h.Warn(loop.String())
}

// run lets the kernel handle an event.
func (h *Host) run(event func()) {
	leave := h.meter.Enter(h.Title, h.Env.World().Now())
	h.group.reportDiskWork()
	event()
	h.group.trackDiskWork()
	leave()
	h.afterRun()
}

// Crashed reports that the program under test ended by itself. That is a violation, unless it has chosen to exit after
// a disk fault, or an unsupported system call may be the cause.
func (h *Host) Crashed(err *ExitError) {
	excused := (h.diskFailed() || h.Env.World().Damaged(h.ID)) && !err.Accidental()
	if len(h.Kernel.Unsupported()) > 0 && !excused {
		h.Abort(err)
		return
	}
	h.Env.Halt(err)
	// The end of a disk fault restarts the nodes that it has stopped, but a program may take longer to exit.
	w := h.Env.World()
	w.At(w.Now()+restartDelay, func() {
		if d := w.Disk(h.ID); errors.Is(w.GaveUp(h.ID), err) && h.diskFailed() && !d.Failing() {
			w.Revive(h.ID)
		}
	})
}

// diskFailed reports whether the disk has returned an error since this boot began.
func (h *Host) diskFailed() bool { return h.Env.World().DiskFaults(h.ID) > h.earlierFaults }

// AbortedAfterDiskError reports whether a program has chosen to panic after a disk error of this boot, and its runtime
// has ended only one thread.
func (h *Host) AbortedAfterDiskError() bool { return h.aborts.seen && !h.aborts.accidental }
