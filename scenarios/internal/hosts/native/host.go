package native

import (
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"raftsim/internal/kernel"
	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/raft/wal"
	"raftsim/sim"
)

// wakeTimer drives the kernel. Timer 0 stays free, because scenarios fire it to force an election.
const wakeTimer replica.TimerID = 1

const (
	restartDelay = 10 * time.Millisecond
	maxWarnings  = 8
)

// stalls delays a thread now and then, briefly enough for every scenario's deadlines.
func stalls() kernel.Stalls { return kernel.Stalls{OneIn: 500, Max: 2 * time.Millisecond} }

// Host is one boot of a node. A subject embeds it and adds Request to obtain a [replica.Process].
type Host struct {
	ID         raft.NodeID
	Env        Env
	Kernel     *kernel.Host
	simulation *simulation
	// Label, if set, wraps each outgoing packet. The receiving process must unwrap it for [Host.Receive].
	Label func(*kernel.Packet) replica.Message

	dataDirs []string
	// warnings are those of this and earlier boots.
	warnings []string
	// output holds the latest lines of all programs on the host.
	output            Tail
	closed, contacted bool
	earlierFaults     uint64
}

// Boot powers a node on and loads its disk.
func Boot(id raft.NodeID, env replica.Env, programs *Programs) (*Host, error) {
	h, err := NewHost(id, env)
	if err != nil {
		return nil, err
	}
	return h, h.PowerOn(programs, func(*kernel.Config) {})
}

// NewHost returns a host without a kernel. [Host.PowerOn] completes it.
func NewHost(id raft.NodeID, nodeEnv replica.Env) (*Host, error) {
	env, ok := nodeEnv.(Env)
	if !ok {
		return nil, errors.New("native programs run only in the simulator")
	}
	h := &Host{ID: id, Env: env, earlierFaults: env.World().DiskFaults(id)}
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
	for other := raft.NodeID(1); int(other) <= h.Env.World().Nodes(); other++ {
		names[other.String()] = Addr(other)
	}
	config := kernel.Config{
		Name: h.ID.String(), Addr: Addr(h.ID), Hosts: names, Mounts: programs.mounts, Stalls: stalls(),
		Disk: h.Env, Consulted: programs.Consulted,
	}
	configure(&config)
	h.dataDirs = config.DataDirs
	h.Kernel, err = bootReporting(h.simulation.machine, kernelEnv{h.Env, h}, config, &h.simulation.assertions, h.ID, h.Warn)
	if err != nil {
		h.Abort(err)
		return err
	}
	if earlier := h.simulation.hosts[h.ID]; earlier != nil {
		h.warnings = earlier.warnings
	}
	h.simulation.hosts[h.ID] = h
	return nil
}

// kernelEnv adapts a node's environment to [kernel.Env].
type kernelEnv struct {
	Env
	host *Host
}

func (e kernelEnv) SetTimer(at time.Duration) { e.Env.SetTimer(wakeTimer, at) }

func (e kernelEnv) Send(p *kernel.Packet) {
	switch to := NodeAt(p.To.Addr()); {
	case to == raft.None || int(to) > e.World().Nodes():
	case e.host.Label != nil:
		e.Env.Send(to, e.host.Label(p))
	default:
		e.Env.Send(to, p)
	}
}

// NodeAt is the inverse of [Addr]. It returns [raft.None] for any other address.
func NodeAt(addr netip.Addr) raft.NodeID {
	if id := raft.NodeID(addr.As16()[15]); addr == Addr(id) {
		return id
	}
	return raft.None
}

// Receive implements [replica.Process].
func (h *Host) Receive(_ raft.NodeID, m replica.Message) {
	if p, ok := m.(*kernel.Packet); ok {
		h.contacted = h.contacted || len(p.Data) > 0
		h.Kernel.Deliver(p)
		h.afterRun()
	}
}

// Pristine reports whether the node has seen neither a crash, nor a disk error, nor data from another host. A program
// that exits in this state was started wrongly.
func (h *Host) Pristine() bool {
	w := h.Env.World()
	return w.Boots(h.ID) == 1 && w.DiskFaults(h.ID) == 0 && !h.contacted
}

// Timer implements [replica.Process].
func (h *Host) Timer(replica.TimerID) {
	h.Kernel.Wake()
	h.afterRun()
}

// TimerName names the host's only timer in traces. It serves all threads and TCP connections.
func (*Host) TimerName() string { return "kernel timer" }

// Synced implements [replica.Process].
func (h *Host) Synced(ticket wal.SyncTicket, err error) {
	h.Kernel.Synced(uint64(ticket), err)
	h.afterRun()
}

// afterRun adds the guests' output to the fingerprint, so that two runs differ from the first differing byte on.
func (h *Host) afterRun() {
	h.Env.World().Mix(h.Kernel.Digest())
	if err := h.Kernel.Err(); err != nil {
		h.Abort(err)
	}
}

// Close is a crash. If the disk keeps unsynced writes, only the processes die and their peers see connections close.
// Otherwise the power fails, and the peers hear nothing.
func (h *Host) Close() error {
	if w := h.Env.World(); !h.closed && !w.Stopped() && w.Disk(h.ID).Unsynced == sim.FateKept {
		h.Kernel.Kill()
	}
	h.closed = true
	return h.Kernel.Close()
}

// Log adds a line to the node's log.
func (h *Host) Log(line string) {
	h.output.Add(line)
	if h.Env.Logging() {
		h.Env.Log(h.ID.String() + " " + line)
	}
}

// Warn adds a line to the node's log, and once to the result of the run.
func (h *Host) Warn(text string) {
	h.Log("raftsim: " + text)
	if text = h.ID.String() + ": " + text; !slices.Contains(h.warnings, text) && len(h.warnings) < maxWarnings {
		h.warnings = append(h.warnings, text)
	}
}

// Warnings returns the lines that the nodes have passed to [Host.Warn].
func (s *simulation) Warnings() []string {
	var all []string
	for _, id := range slices.Sorted(maps.Keys(s.hosts)) {
		all = append(all, s.hosts[id].warnings...)
	}
	return all
}

// Abort ends the run with an error instead of a violation.
func (h *Host) Abort(err error) {
	if h.Kernel != nil && len(h.Kernel.Unsupported()) > 0 {
		err = fmt.Errorf("%w (it tried system calls that raftsim does not support: %s)",
			err, strings.Join(h.Kernel.Unsupported(), ", "))
	}
	h.Env.Abort(fmt.Errorf("%v: %w", h.ID, err), h.output.String())
}

// Crashed reports that the program under test ended by itself. That is a violation, unless the disk has failed or an
// unsupported system call may be the cause.
func (h *Host) Crashed(err *ExitError) {
	if len(h.Kernel.Unsupported()) > 0 && !h.diskFailed() {
		h.Abort(err)
		return
	}
	h.Env.Halt(err)
	// The end of a disk fault restarts the nodes that it has stopped, but a program may take longer to exit.
	w := h.Env.World()
	w.At(w.Now()+restartDelay, func() {
		if d := w.Disk(h.ID); errors.Is(w.GaveUp(h.ID), err) && h.diskFailed() && !d.Full && !d.FailSyncs {
			w.Restart(h.ID)
		}
	})
}

// diskFailed reports whether the disk has returned an error since this boot began.
func (h *Host) diskFailed() bool { return h.Env.World().DiskFaults(h.ID) > h.earlierFaults }
