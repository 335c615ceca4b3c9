//go:build linux && (amd64 || arm64)

package kernel

import (
	"errors"
	"io"
	"math"
	"os"
	"slices"

	"raftsim/internal/linux/source"
)

// observer returns the function that reports a program of this process to [Config.Observer], or nil.
func (p *process) observer(path string) func(*source.Table, error) source.Listener {
	observe := p.host.config.Observer
	if observe == nil || !p.observed {
		return nil
	}
	return func(table *source.Table, err error) source.Listener {
		return observe(source.Program{Path: path, Table: table, Err: err})
	}
}

// Snapshot describes an observed process for a core file: the one whose listener is being called, or else the oldest
// with source lines, or else the newest. It may change the rest of the run.
func (h *Host) Snapshot() (*source.Snapshot, error) {
	var chosen *process
	for _, p := range h.processes {
		if p.observed && !p.dead && (chosen == nil || p.real.AtLine() || !chosen.real.HasLines()) {
			chosen = p
		}
	}
	if chosen == nil {
		return nil, source.ErrNoProcess
	}
	s, err := chosen.real.Snapshot()
	if err != nil {
		return nil, err
	}
	s.PID, s.Args = chosen.pid, chosen.argv
	for _, t := range chosen.threads {
		state, last := t.tracee.Registers()
		state.ID = t.tid
		position := len(s.Threads)
		if last {
			position = 0
		}
		s.Threads = slices.Insert(s.Threads, position, state)
	}
	if err := chosen.exe.Open(); err != nil {
		return nil, err
	}
	return s, errors.Join(chosen.locateProgram(s), chosen.exe.Release())
}

// locateProgram sets the contents of the executable, and its path if it is a real file.
func (p *process) locateProgram(s *source.Snapshot) error {
	file, err := executableFile(p.exe)
	if err != nil {
		return err
	}
	opened, err := file.Stat()
	if err != nil {
		return err
	}
	// The files of an image lie in a cache, under names that mean nothing to the user.
	if named, err := os.Stat(file.Name()); err == nil && os.SameFile(opened, named) && p.host.config.Root == nil {
		s.Executable = file.Name()
	}
	s.Image, err = io.ReadAll(io.NewSectionReader(file, 0, math.MaxInt64))
	return err
}
