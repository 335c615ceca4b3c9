package source

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"sort"
)

// This file reads the call stacks of a Go process. Frame pointers link the calls, and the runtime's inline trees add
// those that the compiler has removed.

// Frame is a position in the user's code on a call stack.
type Frame struct {
	Line
	// Function is the full name, or "" if the line was inlined and the inline tree cannot be read.
	Function string
}

// Registers locate the stack of a stopped thread.
type Registers struct {
	IP, FramePointer uint64
	// Return gives the return address of a function that has no frame at IP.
	Return func() uint64
}

// goStacks holds the parts of a Go program that describe its stacks.
type goStacks struct {
	*pclntab
	// base is the link address of the first function, and address that of the line table.
	base, address uint64
	// module is the section that contains the runtime's moduledata, and variables the one with its zeroed pointers.
	module, variables elf.SectionHeader
	// known is [goReader].known.
	known map[uint32]int32
}

// Unwinder reads the stacks of one process. It only reads memory.
type Unwinder struct {
	Table *Table
	// Bias is the distance by which the program has been moved in memory.
	Bias uint64
	Read func(address uint64, b []byte) bool

	places map[uint64]place
	// trees is the address from which the offsets of inline trees count, or 0 if it is unknown.
	trees uint64
}

// place describes an instruction.
type place struct {
	// function is the one that contains it, whether or not that is the user's.
	function  string
	frames    []Frame
	frameless bool
}

// Stack returns the user's frames, the innermost first. It returns nil for languages other than Go.
func (u *Unwinder) Stack(r Registers) (stack []Frame) {
	if u.prepare() {
		u.walk(r, func(p place) { stack = append(stack, p.frames...) })
	}
	return stack
}

// prepare reports whether the program's stacks can be read.
func (u *Unwinder) prepare() bool {
	if u.Table.stacks != nil && u.places == nil {
		u.places, u.trees = map[uint64]place{}, u.findTrees()
	}
	return u.places != nil
}

// walk visits the calls on a stack, the innermost first.
func (u *Unwinder) walk(r Registers, visit func(place)) {
	const maxCalls = 64
	top := u.placeAt(r.IP)
	visit(top)
	if top.frameless {
		visit(u.placeAt(r.Return() - 1))
	}
	const pageSize, linkSize = 4096, 16
	var page [pageSize + linkSize]byte
	var start, size uint64
	for pointer, calls := r.FramePointer, 0; pointer != 0 && calls < maxCalls; calls++ {
		if pointer < start || pointer+linkSize > start+size {
			start, size = pointer, max(pageSize-pointer%pageSize, linkSize)
			if !u.Read(start, page[:size]) {
				break
			}
		}
		link := from(page[:size], pointer-start)
		visit(u.placeAt(numberAt(link, 8, 8) - 1))
		pointer = numberAt(link, 0, 8)
	}
}

func (u *Unwinder) placeAt(address uint64) place {
	p, ok := u.places[address]
	if !ok {
		p = u.describe(address - u.Bias - u.Table.stacks.base)
		u.places[address] = p
	}
	return p
}

// describe looks up an offset from the first function.
func (u *Unwinder) describe(offset uint64) (p place) {
	g := u.Table.stacks
	i := sort.Search(g.count+1, func(i int) bool { return g.entry(i) > offset }) - 1
	if i < 0 || i == g.count {
		return p
	}
	record := g.record(i)
	offset -= g.entry(i)
	p.function = g.name(word(record, fieldName))
	p.frameless = g.valueAt(word(record, fieldFrameSizes), offset) == 0
	for inlined := true; inlined; {
		name, parent := g.name(word(record, fieldName)), uint64(0)
		index := g.valueAt(g.inlineIndexes(record), offset)
		inlined = index >= 0
		if inlined {
			name, parent = u.inlinedCall(u.trees, i, index)
			inlined = name != ""
		}
		number := g.valueAt(word(record, fieldFiles), offset)
		file, ok := g.known[word(g.units, uint64(word(record, fieldUnit))+uint64(number))]
		if ok && number >= 0 && file >= 0 {
			line := Line{u.Table.Files[file], int(g.valueAt(word(record, fieldLines), offset))}
			p.frames = append(p.frames, Frame{line, name})
		}
		offset = parent
	}
	return p
}

// inlinedCall returns the callee of an entry in a function's inline tree, and the offset of an instruction that has the
// call's position. The name is "" if the memory holds no valid entry. A parent precedes its children in the tree.
func (u *Unwinder) inlinedCall(trees uint64, function int, index int32) (name string, parent uint64) {
	const inlineTree = 3 // the number of the function's data
	g := u.Table.stacks
	record := g.record(function)
	entry, nameField := make([]byte, 20), uint64(3)
	if g.hasStartLine {
		entry, nameField = entry[:16], 1
	}
	tree := word(record, g.firstTable()+uint64(word(record, fieldTableCount))+inlineTree)
	if trees == 0 || !u.Read(trees+uint64(tree)+uint64(index)*uint64(len(entry)), entry) {
		return "", 0
	}
	nameAt, parent := word(entry, nameField), uint64(word(entry, nameField+1))
	startsName := nameAt > 0 && numberAt(g.names, uint64(nameAt)-1, 1) == 0
	if !startsName || parent >= g.entry(function+1)-g.entry(function) ||
		g.valueAt(g.inlineIndexes(record), parent) >= index {
		return "", 0
	}
	return g.name(nameAt), parent
}

// findTrees returns the field gofunc of the runtime's moduledata, or 0. That structure starts with the address of the
// line table. The field's offset differs between releases, so each field is tried on the first inline trees.
func (u *Unwinder) findTrees() uint64 {
	const maxFields, samples, maxSection = 64, 16, 16 << 20
	g := u.Table.stacks
	data := make([]byte, min(g.module.Size, maxSection))
	if !u.Read(g.module.Addr+u.Bias, data) {
		return 0
	}
	_, fields, _ := bytes.Cut(data, binary.LittleEndian.AppendUint64(nil, g.address+u.Bias))
	for field := range uint64(maxFields) {
		candidate, valid := numberAt(fields, 8*field, 8), 0
		for i := 0; i < g.count && valid < samples; i++ {
			if g.inlineIndexes(g.record(i)) == 0 {
				continue
			}
			if name, _ := u.inlinedCall(candidate, i, 0); name == "" {
				break
			}
			valid++
		}
		if valid == samples {
			return candidate
		}
	}
	return 0
}

// entry returns the offset of a function's code. The entry after the last is the end of all code.
func (p *pclntab) entry(function int) uint64 { return uint64(word(p.functions, 2*uint64(function))) }

func (p *pclntab) name(offset uint32) string {
	name, _, _ := bytes.Cut(from(p.names, uint64(offset)), []byte{0})
	return string(name)
}

func (p *pclntab) valueAt(table uint32, offset uint64) int32 {
	c := p.cursor(table)
	c.seek(offset)
	return c.value
}
