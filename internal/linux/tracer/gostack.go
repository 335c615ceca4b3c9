//go:build linux && (amd64 || arm64)

package tracer

import (
	"bytes"
	"debug/elf"
	"debug/gosym"
	"fmt"
	"os"
	"strings"

	"raftsim/internal/linux/source"
)

// goCaller names the innermost function outside Go's runtime on the stack of a stopped thread, with its line. It
// returns "" for a program that is not written in Go. It may advance the thread.
func (t *Thread) goCaller(program *os.File) string {
	const maxFrames = 16
	table, shift := t.goSymbols(program)
	if table == nil {
		return ""
	}
	// In a function's prologue, the frame pointers skip its caller. A short loop soon returns to that caller.
	for range maxLoop {
		if f := table.PCToFunc(t.regs.IP + shift); f == nil || !isGoRuntime(f.Name) || !t.step() {
			break
		}
	}
	address, pointer := t.regs.IP, goFramePointer(&t.regs)
	for range maxFrames {
		file, line, function := table.PCToLine(address + shift)
		if function == nil {
			return ""
		}
		if !isGoRuntime(function.Name) {
			return fmt.Sprintf("%s (%s:%d)", function.Name, file, line)
		}
		var frame struct{ previous, returnAddress uint64 }
		if !t.Read(pointer, Bytes(&frame)) {
			return ""
		}
		address, pointer = frame.returnAddress-1, frame.previous
	}
	return ""
}

// goSymbols returns a Go program's table of functions or nil, and the distance from an address to its place there.
func (p *Process) goSymbols(program *os.File) (table *gosym.Table, shift uint64) {
	if p.goAnchor == 0 {
		return nil, 0
	}
	image, err := elf.NewFile(program)
	if err != nil {
		return nil, 0
	}
	table = goTable(image, "")
	if table == nil || table.LookupFunc(goAnchorFunction) == nil {
		return nil, 0
	}
	return table, table.LookupFunc(goAnchorFunction).Entry - p.goAnchor
}

func isGoRuntime(function string) bool {
	return strings.HasPrefix(function, "runtime.") || strings.HasPrefix(function, "internal/") ||
		strings.HasPrefix(function, "sync.") || strings.HasPrefix(function, "sync/")
}

// goTable decodes a Go program's table of functions. It returns nil if there is none, or if it lacks the needed name.
func goTable(image *elf.File, needed string) *gosym.Table {
	text := image.Section(".text")
	data, _, err := source.GoLineTable(image)
	if err != nil || text == nil || !bytes.Contains(data, []byte(needed)) {
		return nil
	}
	table, err := gosym.NewTable(nil, gosym.NewLineTable(data, text.Addr))
	if err != nil {
		return nil
	}
	return table
}
