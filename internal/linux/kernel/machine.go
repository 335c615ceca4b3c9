//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"raftsim/internal/linux/kernel/netstack"
	"raftsim/internal/linux/kernel/vfs"
	"raftsim/internal/linux/tracer"
)

// Machine owns the real processes of one simulation. Several machines may run in parallel.
type Machine struct {
	options Options
	tracer  *tracer.Tracer
	hosts   []*Host
	closed  bool
	// window is the file that [inproc.Shared.Window] shows, or nil.
	window    *vfs.Inode
	realFiles *vfs.RealCache
	// predictions holds the paths whose status a process has asked for, by the path that it had opened before.
	predictions map[string][]string
	work        Work
	// opened holds the hashes of the paths that [Work].Files counts.
	opened map[uint32]bool
}

// NewMachine creates a machine, and locks the calling goroutine to its thread until [Machine.Close].
func NewMachine(o Options) (*Machine, error) {
	o.SpinLimit = cmp.Or(o.SpinLimit, 10*time.Second)
	o.MemoryLimit = cmp.Or(o.MemoryLimit, 2<<30)
	o.CallLimit = cmp.Or(o.CallLimit, defaultCallLimit)
	tr, err := tracer.New(tracer.Limits{Spin: o.SpinLimit, Memory: o.MemoryLimit})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	tr.NoRedirects = o.StopEveryCall
	copy(tracer.Bytes(&tr.Shared.System), tracer.Bytes(new(systemInfo(0))))
	return &Machine{
		options: o, tracer: tr, realFiles: vfs.NewRealCache(), predictions: map[string][]string{},
		opened: map[uint32]bool{},
	}, nil
}

// ASLR reports whether address randomization could not be turned off. Programs whose behavior depends on addresses
// are then not deterministic.
func (m *Machine) ASLR() bool { return m.tracer.ASLR() }

// TraceCalls sets [Options.Trace] and [Options.TraceDetails] from now on.
func (m *Machine) TraceCalls(w io.Writer) { m.options.Trace, m.options.TraceDetails = w, true }

// Boot creates a host and loads its disk.
func (m *Machine) Boot(env Env, config Config) (*Host, error) {
	if m.closed {
		return nil, os.ErrClosed
	}
	h := &Host{
		machine: m, env: env, config: config, lastID: 100, requested: never,
		bootTime: env.Now(), wallOffset: cmp.Or(config.Date, wallStart) + env.Now(),
		syncs: map[uint64]*syncGroup{}, abstractSockets: map[string]*unixSocket{},
	}
	// The name and the boot time keep identifiers unique even if every draw is 0.
	h.observe([]byte(config.Name))
	h.entropy.Seed(env.Draw("kernel entropy", 1<<62), h.digest+uint64(h.bootTime))
	h.schedule = env.Draw("thread schedule", 1<<62)
	h.net = netstack.New(networkEnv{h}, config.Addr, h.entropy.Uint64())
	h.net.SetTap(config.Tap)
	h.net.SetFullTap(config.FullTap)
	h.net.Forward, h.net.Redirect, h.net.ExtraAddrs = config.Forward, config.Redirect, config.ExtraAddrs
	h.net.LossResets, h.net.Lossy = config.LossResets, config.Lossy
	if err := h.mountAll(); err != nil {
		return nil, err
	}
	h.mountStatus()
	m.hosts = append(m.hosts, h)
	return h, nil
}

// Close closes all hosts. Further calls do nothing.
func (m *Machine) Close() error {
	if m.closed {
		return nil
	}
	m.closed = true
	var err error
	for _, h := range slices.Clone(m.hosts) {
		err = errors.Join(err, h.Close())
	}
	return errors.Join(err, m.tracer.Close())
}
