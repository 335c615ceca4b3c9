//go:build linux && (amd64 || arm64)

package tracer

import (
	"cmp"
	"fmt"
	"os"
	"slices"

	"raftsim/internal/linux/source"
	"raftsim/internal/linux/tracer/inproc"
)

// This file finds the source line of a loop that spins.

// SpinPlace locates the loop in which the thread was last preempted, as in "in main.main (main.go:12)". It changes
// nothing in the process.
func (t *Thread) SpinPlace() string {
	return t.locate(t.Address(), func(program *os.File) string {
		if place := t.ownPlace(program, t.turn); place != "" {
			return place
		}
		return t.nearPlace(program, t.turn)
	})
}

// traceSpin is like [Thread.SpinPlace] for a loop that cannot be preempted. It advances the thread.
func (t *Thread) traceSpin() string {
	var states []inproc.Registers
	for range maxLoop {
		stepped := t.step()
		if !stepped {
			break
		}
		states = append(states, t.regs)
	}
	return t.locate(t.regs.IP, func(program *os.File) string {
		if place := t.ownPlace(program, states); place != "" {
			return place
		}
		return t.goCaller(program) // the loop is in a library
	})
}

// locate returns the place that a function finds in the executable, or else the address.
func (p *Process) locate(address uint64, find func(program *os.File) string) string {
	place := ""
	if p.withProgram != nil {
		p.withProgram(func(program *os.File) { place = find(program) })
	}
	if place == "" {
		return fmt.Sprintf("at address %#x", address)
	}
	return "in " + place
}

// ownPlace returns the first line of the program's own code in the outermost frame that some steps have reached, or "".
// That frame has the loop, and the others have the functions that it calls.
func (p *Process) ownPlace(program *os.File, states []inproc.Registers) string {
	table := p.sites.lineTable(program)
	if table == nil {
		return ""
	}
	best, bestSP := -1, uint64(0)
	for i := range states {
		site, own := slices.BinarySearchFunc(table.Sites, states[i].IP-p.bias, func(s source.Site, address uint64) int {
			return cmp.Compare(s.Address, address)
		})
		if !own || table.Sites[site].Line == 1 { // Go gives line 1 to the jump of an empty loop
			continue
		}
		if sp := states[i].SP; sp > bestSP || (sp == bestSP && table.Sites[site].Line < table.Sites[best].Line) {
			best = site
			bestSP = sp
		}
	}
	if best < 0 {
		return ""
	}
	line := table.LineOf(best)
	return fmt.Sprintf("%s (%s:%d)", table.Functions[table.Sites[best].Function].Name, line.File, line.Number)
}

// nearPlace locates a Go loop that has no line of its own, or returns "". Where a branch leads to an empty loop, the
// compiler gives it the line of the preceding instruction.
func (p *Process) nearPlace(program *os.File, states []inproc.Registers) string {
	table, shift := p.goSymbols(program)
	if table == nil {
		return ""
	}
	for i := range states {
		file, line, function := table.PCToLine(states[i].IP + shift)
		if function != nil && line > 1 && !isGoRuntime(function.Name) {
			return fmt.Sprintf("%s (near %s:%d)", function.Name, file, line)
		}
	}
	return ""
}
