package native

import (
	"errors"

	"raftsim/internal/linux/source"
	"raftsim/raft/raftdef"
)

// observer returns the [kernel.Config.Observer] of a node's host. Services are not observed.
func (h *Host) observer() func(source.Program) source.Listener {
	observe := source.ObserverOf(h.Env)
	if observe == nil || h.IsService() {
		return nil
	}
	return func(p source.Program) source.Listener { return observe(int(h.ID), p) }
}

// Snapshot describes a node's process for a core file. The simulation must have an observer, and must not continue.
func (s *simulation) Snapshot(id raftdef.NodeID) (*source.Snapshot, error) {
	if main := s.hosts[id]; main != nil && !main.closed {
		for _, h := range main.group.running() {
			if snapshot, err := h.Kernel.Snapshot(); !errors.Is(err, source.ErrNoProcess) {
				return snapshot, err
			}
		}
	}
	return nil, source.ErrNoProcess
}
