package source

import (
	"bytes"
	"cmp"
	"debug/buildinfo"
	"debug/elf"
	"debug/gosym"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
)

// Package gosym names the functions of Go's table. It only looks up single addresses, in time linear in the size of the
// function, and does not expose inlining. This file therefore walks the tables of files and lines itself. The runtime's
// symtab.go and the type _func in runtime2.go define the format.

const magicGo118, magicGo120 = 0xfffffff0, 0xfffffff1

// Fields of a function's record, in 32-bit words. fieldStartLine exists since Go 1.20.
const (
	fieldName, fieldFrameSizes, fieldFiles, fieldLines = 1, 4, 5, 6
	fieldTableCount, fieldUnit, fieldStartLine         = 7, 8, 9
)

// inlineTable is the number of the per-function table that is not negative in inlined code.
const inlineTable = 2

var errDamaged = errors.New("has a damaged line table")

// pclntab holds the parts of Go's table.
type pclntab struct {
	hasStartLine bool
	// quantum is the size of the smallest instruction.
	quantum                                uint64
	names, units, files, values, functions []byte
	// count is the number of functions.
	count int
}

// GoLineTable returns a Go program's line table and its link address. Other data may follow the table.
func GoLineTable(image *elf.File) (data []byte, address uint64, err error) {
	for _, section := range image.Sections {
		// Before Go 1.26, an external linker merges the table of a position-independent program into this section.
		merged := section.Name == ".data.rel.ro"
		if !merged && !strings.HasSuffix(section.Name, ".gopclntab") {
			continue
		}
		data, err := section.Data()
		if err != nil {
			return nil, 0, fmt.Errorf("%w: %w", errDamaged, err)
		}
		if !merged {
			return data, section.Addr, nil
		}
		for start := 0; start < len(data); start += 8 {
			if _, err := parsePclntab(data[start:]); err == nil {
				return data[start:], section.Addr + uint64(start), nil
			}
		}
	}
	return nil, 0, ErrUnknownGo
}

func parsePclntab(data []byte) (*pclntab, error) {
	const headerSize, pointerSize = 72, 8
	magic := word(data, 0)
	if len(data) < headerSize || magic != magicGo118 && magic != magicGo120 || data[7] != pointerSize {
		return nil, ErrUnknownGo
	}
	field := func(i int) uint64 { return binary.LittleEndian.Uint64(data[8+pointerSize*i:]) }
	p := &pclntab{
		hasStartLine: magic == magicGo120, quantum: uint64(data[6]), units: from(data, field(4)),
		files: from(data, field(5)), values: from(data, field(6)), functions: from(data, field(7)),
		names: from(data, field(3)), count: int(field(0)),
	}
	// Package gosym allocates by the numbers of functions and files.
	if field(0) > uint64(len(p.functions)/8) || field(1) > uint64(len(p.files)) {
		return nil, errDamaged
	}
	return p, nil
}

func (p *pclntab) record(function int) []byte {
	return from(p.functions, uint64(word(p.functions, 2*uint64(function)+1)))
}

// firstTable returns the word of a record at which its tables start. One word of flags follows the last field.
func (p *pclntab) firstTable() uint64 {
	if p.hasStartLine {
		return fieldStartLine + 2
	}
	return fieldStartLine + 1
}

// inlineIndexes returns the offset of a function's inlineTable, or 0 if it has none.
func (p *pclntab) inlineIndexes(record []byte) uint32 {
	if word(record, fieldTableCount) <= inlineTable {
		return 0
	}
	return word(record, p.firstTable()+inlineTable)
}

// from returns the bytes from an offset on, of which there may be none.
func from(data []byte, offset uint64) []byte { return data[min(offset, uint64(len(data))):] }

// word returns the 32-bit word at an index, or 0 beyond the end.
func word(data []byte, index uint64) uint32 {
	if data = from(data, 4*index); len(data) < 4 {
		return 0
	}
	return binary.LittleEndian.Uint32(data)
}

// valueCursor reads a table that maps the offsets in a function to values.
type valueCursor struct {
	data    []byte
	quantum uint64
	// value holds for the offsets before end. After the last range, it is -1.
	value int32
	end   uint64
}

func (p *pclntab) cursor(offset uint32) valueCursor {
	c := valueCursor{quantum: p.quantum, value: -1}
	if offset != 0 {
		c.data = from(p.values, uint64(offset))
	}
	return c
}

// seek advances to the range that contains an offset.
func (c *valueCursor) seek(offset uint64) {
	for c.end <= offset {
		delta, n := binary.Uvarint(c.data)
		length, m := binary.Uvarint(c.data[max(n, 0):])
		if n <= 0 || m <= 0 || delta == 0 && c.end != 0 || length > math.MaxUint32 {
			c.value, c.end = -1, math.MaxUint64
			return
		}
		c.data = c.data[n+m:]
		c.value += int32(delta>>1) ^ -int32(delta&1)
		c.end += length * c.quantum
	}
}

// goReader adds the functions of a Go program to a table.
type goReader struct {
	*pclntab
	table *Table
	owner goOwner
	// known maps the offset of a file's name to its index in the table, or to -1 for a library's file.
	known map[uint32]int32
	// code returns the instructions in a range of addresses, or fewer.
	code   func(address, size uint64) []byte
	decode func(code []byte) Instruction
}

func (t *Table) readGo(file io.ReaderAt, image *elf.File, m Machine) error {
	text := image.Section(".text")
	info, err := buildinfo.Read(file)
	if text == nil || err != nil {
		return ErrUnknownGo
	}
	data, tableAddress, err := GoLineTable(image)
	if err != nil {
		return err
	}
	var buffer bytes.Buffer
	err = t.addGo(data, info, m, func(address, size uint64) []byte {
		buffer.Reset()
		function := io.NewSectionReader(file, int64(address-text.Addr+text.Offset), int64(size))
		if _, err := buffer.ReadFrom(function); err != nil {
			return nil
		}
		return buffer.Bytes()
	})
	if module := cmp.Or(image.Section(".go.module"), image.Section(".noptrdata")); err == nil && module != nil {
		t.stacks.address, t.stacks.module = tableAddress, module.SectionHeader
	}
	if variables := image.Section(".bss"); err == nil && variables != nil {
		t.stacks.variables = variables.SectionHeader
	}
	return err
}

func (t *Table) addGo(data []byte, info *buildinfo.BuildInfo, m Machine, code func(address, size uint64) []byte) error {
	parts, err := parsePclntab(data)
	if err != nil {
		return err
	}
	symbols, err := gosym.NewTable(nil, gosym.NewLineTable(data, 0))
	if err != nil {
		return fmt.Errorf("%w: %w", errDamaged, err)
	}
	anchored, main := symbols.LookupFunc(m.AnchorName), symbols.LookupFunc("runtime.main")
	if anchored == nil || main == nil || m.Anchor == 0 {
		return ErrUnknownGo
	}
	runtimeFile, _, _ := symbols.PCToLine(main.Entry)
	goroot, _, found := strings.Cut(runtimeFile, "runtime/proc.go")
	if !found {
		goroot = ""
	}
	r := goReader{parts, t, newGoOwner(info, goroot), map[uint32]int32{}, code, m.Decode}
	t.stacks = &goStacks{pclntab: parts, base: m.Anchor - anchored.Entry, known: r.known}
	for i := range symbols.Funcs {
		f := &symbols.Funcs[i]
		r.add(f.Name, r.record(i), t.stacks.base+f.Entry, f.End-f.Entry)
	}
	return nil
}

// fileAt returns the index of a compilation unit's file, or -1 unless it is the user's.
func (r *goReader) fileAt(unit uint32, number int32) int32 {
	if number < 0 {
		return -1
	}
	offset := word(r.units, uint64(unit)+uint64(number))
	index, ok := r.known[offset]
	if !ok {
		name, _, _ := bytes.Cut(from(r.files, uint64(offset)), []byte{0})
		own := r.owner.owns(string(name))
		library := !own && isRaftLibrary(string(name))
		index, r.table.HasLibrary = -1, r.table.HasLibrary || library
		if own || library && r.table.withLibrary {
			index = r.table.file(string(name))
		}
		r.known[offset] = index
	}
	return index
}

// add adds the sites of one function.
func (r *goReader) add(name string, record []byte, address, size uint64) {
	files, lines := r.cursor(word(record, fieldFiles)), r.cursor(word(record, fieldLines))
	inlined := r.cursor(r.inlineIndexes(record))
	t, runs := r.table, []lineRun(nil)
	function := Function{Name: name, File: -1}
	// A function that starts outside the user's files is a library's, or a wrapper that the compiler has generated. The
	// compiler does not mark every instruction that it inlines there.
	files.seek(0)
	inlined.seek(0)
	foreign := inlined.value < 0 && r.fileAt(word(record, fieldUnit), files.value) < 0
	for offset := uint64(0); offset < size; {
		files.seek(offset)
		file := r.fileAt(word(record, fieldUnit), files.value)
		if file < 0 {
			offset = files.end
			continue
		}
		lines.seek(offset)
		inlined.seek(offset)
		end := min(files.end, lines.end, inlined.end, size)
		if lines.value > 0 {
			site := Site{
				Address: address + offset, File: file, Line: lines.value, Function: int32(len(t.Functions)),
				Inlined: foreign || inlined.value >= 0,
			}
			runs = append(runs, lineRun{site, offset, end})
			if function.File < 0 && !site.Inlined {
				function.File, function.Line = file, lines.value
			}
		}
		offset = end
	}
	if len(runs) == 0 {
		return
	}
	if r.hasStartLine && function.File >= 0 {
		function.Line, function.Exact = int32(word(record, fieldStartLine)), true
	}
	t.Functions = append(t.Functions, function)
	t.Sites = appendStatements(t.Sites, runs, r.code(address, size), r.decode)
}
