package main

import (
	"debug/elf"
	"debug/gosym"
	"errors"
	"fmt"
	"strings"
)

const packagePrefix = "raftsim/internal/linux/tracer/inproc."

var errData = errors.New("refers to data of the executable, such as a variable or the jump table of a dense switch")

// relocator adjusts the instruction at an address of function f, whose copy is at an offset of the linker's code. It
// returns the instruction's length.
type relocator func(l *linker, f *gosym.Func, address uint64, offset int) (int, error)

// linker lays functions out one after the other, and adjusts the calls between them.
type linker struct {
	text     *elf.Section
	symbols  *gosym.Table
	relocate relocator
	code     []byte
	offsets  map[uint64]int // by address in the executable
}

// link returns the code of Schedule, followed by its callees.
func link(program string, relocate relocator) (code []byte, err error) {
	file, err := elf.Open(program)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	l := linker{text: file.Section(".text"), relocate: relocate, offsets: map[uint64]int{}}
	lines, err := file.Section(".gopclntab").Data()
	if err != nil {
		return nil, err
	}
	if l.symbols, err = gosym.NewTable(nil, gosym.NewLineTable(lines, l.text.Addr)); err != nil {
		return nil, err
	}
	if _, err := l.add(l.symbols.LookupFunc(packagePrefix + "Schedule")); err != nil {
		return nil, err
	}
	return l.code, nil
}

// add copies a function and its callees, and returns its offset.
func (l *linker) add(f *gosym.Func) (int, error) {
	if offset, ok := l.offsets[f.Entry]; ok {
		return offset, nil
	}
	body := make([]byte, f.End-f.Entry)
	if _, err := l.text.ReadAt(body, int64(f.Entry-l.text.Addr)); err != nil {
		return 0, err
	}
	start := len(l.code)
	l.offsets[f.Entry], l.code = start, append(l.code, body...)
	for at := 0; at < len(body); {
		size, err := l.relocate(l, f, f.Entry+uint64(at), start+at)
		if err != nil {
			file, line, _ := l.symbols.PCToLine(f.Entry + uint64(at))
			return 0, fmt.Errorf("%s:%d: %w", file, line, err)
		}
		at += size
	}
	return start, nil
}

// fatal is the offset of a callee that must trap: a panic, or the growth of the stack.
const fatal = -1

// callee returns the offset of the function at an address, or fatal.
func (l *linker) callee(address uint64) (int, error) {
	switch f := l.symbols.PCToFunc(address); {
	case f == nil || f.Entry != address:
		return 0, errors.New("leaves its function")
	case strings.HasPrefix(f.Name, "runtime.panic") || strings.HasPrefix(f.Name, "runtime.morestack"):
		return fatal, nil
	case !strings.HasPrefix(f.Name, packagePrefix):
		return 0, fmt.Errorf("calls %s, which guests do not have", f.Name)
	default:
		return l.add(f)
	}
}

func contains(f *gosym.Func, address uint64) bool { return address >= f.Entry && address < f.End }
