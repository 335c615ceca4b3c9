//go:build linux && (amd64 || arm64)

package tracer

import (
	"debug/elf"
	"fmt"
	"os"
	"strings"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/source"
)

// AtLine reports whether the process is stopped at a line trap whose listener is being called.
func (p *Process) AtLine() bool { return p.atLine }

// HasLines reports whether the program has a line table of its own code. It is false unless the process is observed.
func (p *Process) HasLines() bool { return p.hasLines }

// Snapshot describes the memory of an observed process, for a core file. The caller adds its identity and its threads.
func (p *Process) Snapshot() (*source.Snapshot, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", p.pid))
	if err != nil {
		return nil, err
	}
	s := &source.Snapshot{
		Machine: abi.Native().ELF, PageSize: pageSize, Auxv: p.auxv, Read: p.readOriginal, IsGo: p.isGo,
	}
	var files []string // the device and inode of each mapping
	program := ""
	for line := range strings.Lines(string(text)) {
		var m source.Mapping
		var permissions, device, inode string
		_, err := fmt.Sscanf(line, "%x-%x %s %x %s %s", &m.Start, &m.End, &permissions, &m.Offset, &device, &inode)
		if err != nil {
			return nil, fmt.Errorf("reading the memory map: %w", err)
		}
		// The contexts belong to all processes of the simulation, and the real vDSO is not used.
		if !strings.HasPrefix(permissions, "r") || m.Start == p.contexts || strings.Contains(line, " [v") {
			continue
		}
		for i, flag := range []elf.ProgFlag{elf.PF_R, elf.PF_W, elf.PF_X} {
			if permissions[i] != '-' {
				m.Flags |= flag
			}
		}
		if _, name, ok := strings.Cut(line, " /"); ok && !strings.HasSuffix(name, " (deleted)\n") {
			m.Path = "/" + strings.TrimSuffix(name, "\n")
		}
		if p.entry-m.Start < m.End-m.Start {
			program = device + " " + inode
		}
		s.Mappings, files = append(s.Mappings, m), append(files, device+" "+inode)
	}
	for i, file := range files {
		s.Mappings[i].Program = file == program
	}
	return s, nil
}

// keepAuxv records the auxiliary vector before the program can overwrite it. A debugger cannot use the tracer's vDSO.
func (t *Thread) keepAuxv(program *Program) {
	const atVDSO = 33
	t.eachAuxv(program, func(_, key, value uint64) {
		if key != atVDSO {
			t.auxv = append(t.auxv, key, value)
		}
	})
}

// Registers returns the thread's registers for a core file, and reports whether it is the thread that ran last. A
// redirected call appears to be at its original instruction.
func (t *Thread) Registers() (state source.ThreadState, last bool) {
	regs, live := *t.saved, t.live == t
	if t.atLine {
		if live = t.tracer.Shared.Live == t.Context(); live {
			regs = t.regs
		}
	}
	return t.registerSets(&regs, live), live
}
