// Package native connects the kernel model to the simulator: it runs real programs as the nodes of a [sim.World].
package native

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/model/assertion"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Env is the simulator's environment of a node, with its extensions for native programs.
type Env interface {
	nodeenv.Env
	kernel.Disk
	World() *sim.World
	SetResource(io.Closer)
	Abort(err error, log string)
	Shared(key any, create func() any) any
	Wipes() int
	Outsider(number int) sim.Env
	SendOutside(number int, from, to raftdef.NodeID, size int, deliver func())
}

// simulation is the state that all native nodes of one run share. The world closes it.
type simulation struct {
	machine *kernel.Machine
	// hosts holds the latest boot of each node's main host.
	hosts    map[raftdef.NodeID]*Host
	services []*Host
	// serviceRequests counts the packets with data that services have sent to nodes.
	serviceRequests int64
	// warnings holds those of each node's boots, and under [raftdef.None] those of the services.
	warnings   map[raftdef.NodeID][]string
	assertions assertion.Ledger
	// locksMissed is the latest error of [kernel.Config.LocksMissed].
	locksMissed error
}

// The work that a node may do without requests from clients. RabbitMQ makes about 730,000 calls to start.
const callLimit, callRate = 2_000_000, 10_000

// stopsEveryCall reports whether the calls that processes answer themselves are turned off. That separates a bug in
// their code from one in the kernel model.
func stopsEveryCall() bool { return os.Getenv(stopSetting) == "1" }

const stopSetting = "RAFTSIM_STOP_EVERY_CALL"

func newMachine(o kernel.Options) (*kernel.Machine, error) {
	o.StopEveryCall = stopsEveryCall()
	return kernel.NewMachine(o)
}

func simulationOf(env Env) (*simulation, error) {
	if s, ok := env.World().Resource().(*simulation); ok {
		return s, nil
	}
	machine, err := newMachine(kernel.Options{CallLimit: callLimit, CallRate: callRate})
	if err != nil {
		return nil, err
	}
	s := &simulation{machine: machine, hosts: map[raftdef.NodeID]*Host{}, warnings: map[raftdef.NodeID][]string{}}
	s.reportAssertions(env.World())
	env.SetResource(s)
	return s, nil
}

// Close ends all real processes.
func (s *simulation) Close() error { return s.machine.Close() }

// TraceCalls writes the system calls of all hosts from now on.
func (s *simulation) TraceCalls(w io.Writer) { s.machine.TraceCalls(w) }

// SaveData copies the data directory of every node to dir/n1, dir/n2 and so on. For a node that is down, that is what
// its next boot would find. A further host's directory is named after it.
func (s *simulation) SaveData(dir string) error {
	for _, id := range slices.Sorted(maps.Keys(s.hosts)) {
		for _, h := range s.hosts[id].group.running() {
			if err := s.export(h, filepath.Join(dir, cmp.Or(h.Name, id.String()))); err != nil {
				return fmt.Errorf("cannot save the data of %v: %w", h, err)
			}
		}
	}
	return nil
}

func (s *simulation) export(h *Host, dir string) error {
	if !h.closed {
		return h.Kernel.Export(dir)
	}
	config := h.Kernel.Storage()
	config.Addr, config.Disk = Addr(h.ID), frozenDisk{h.Env.Drive().Backup()}
	reader, err := s.machine.Boot(newLoneEnv(0), config)
	if err != nil {
		return err
	}
	return errors.Join(reader.Export(dir), reader.Close())
}

// Addr returns the default address of a node: 127.0.1.1 for n1, and so on.
func Addr(id raftdef.NodeID) netip.Addr { return netip.AddrFrom4([4]byte{127, 0, 1, byte(id)}) }

// Probe checks that native programs can run here. The notice, if any, describes a restriction of this machine.
func Probe() (notice string, err error) {
	machine, err := kernel.NewMachine(kernel.Options{})
	if err != nil {
		return "", err
	}
	if machine.ASLR() {
		notice = "address randomization cannot be turned off here; programs that depend on addresses may not replay"
	}
	return notice, machine.Close()
}
