// Package meter instruments WebAssembly modules to count loop iterations, so that an endless loop stops at the same
// point on every machine.
//
// Each loop header decrements the exported global [Fuel] and traps when it runs out. The host can refill it at any
// time.
//
// The rewrite also shortens jumps and merges data segments, which makes programs start and run faster.
package meter

import (
	"errors"
	"fmt"
	"strings"
)

// Fuel names the exported i64 global that each loop iteration decrements. The module traps when it becomes negative.
const Fuel = "raftsim:fuel"

// Start is the name under which the module's start function is exported. It no longer runs on instantiation, because
// the host has to provide fuel first.
const Start = "raftsim:start"

// Global gives the export name of the module's mutable globals, numbered from 0.
func Global(k int) string { return fmt.Sprintf("raftsim:global:%d", k) }

// Sections of a module, by their numbers in the binary format.
const (
	sectionCustom = 0
	sectionImport = 2
	sectionGlobal = 6
	sectionExport = 7
	sectionStart  = 8
	sectionCode   = 10
	sectionData   = 11
	sectionPieces = 12 // how many pieces of data there are, for programs that name them
)

// order is the position of each section in a module.
var order = [...]int{1: 1, 2: 2, 3: 3, 4: 4, 5: 5, 13: 6, 6: 7, 7: 8, 8: 9, 9: 10, 12: 11, 10: 12, 11: 13}

// Add appends the instrumented module to a slice, which should have capacity for 125% of the module's size. The input
// must be in binary format, and errors give the byte offset. Full validation is left to the compiler.
//
// An instance is renewable if resetting its memory and globals restores its initial state.
func Add(to, module []byte) (counted []byte, renewable bool, err error) {
	r := &reader{data: module}
	if string(r.bytes(8)) != "\x00asm\x01\x00\x00\x00" {
		return nil, false, errors.New("not a WebAssembly module of version 1")
	}
	m := &metered{out: append(to, module[:8]...), start: startFunction(*r)}
	for r.err == nil && !r.done() {
		id := r.byte()
		body := r.bytes(int(r.u32()))
		if r.err != nil {
			break
		}
		if int(id) >= len(order) || id != sectionCustom && order[id] == 0 {
			return nil, false, fmt.Errorf("section %d is unknown", id)
		}
		if err := m.section(id, &reader{data: body, base: r.at - len(body)}); err != nil {
			return nil, false, err
		}
	}
	if r.err != nil {
		return nil, false, r.err
	}
	m.before(len(order)) // a module without exports, say
	return m.out, !m.lasting, nil
}

// startFunction returns the encoded index of the module's start function, or nil.
func startFunction(r reader) []byte {
	for !r.done() {
		id := r.byte()
		if body := r.bytes(int(r.u32())); id == sectionStart {
			return body
		}
	}
	return nil
}

// metered is the new module as far as it has been written.
type metered struct {
	out []byte
	// begun is where the section begins that is being written, behind its length.
	begun int
	// imported is how many globals the module imports, fuel the index of ours.
	imported, fuel uint32
	// importedFunctions is the index of the module's first own function.
	importedFunctions uint32
	// start is the encoded index of the start function, or nil.
	start []byte
	// global and export say that the section with ours has been written.
	global, export bool
	// variables are the indexes of the module's own that are no constants.
	variables []uint32
	// lasting says that the program may change what cannot be changed back from outside.
	lasting bool
	// named says that the program may name pieces of data, which keep their numbers then.
	named bool
	// ofGo says that Go's compiler has made the module.
	ofGo bool
}

// section writes one section.
func (m *metered) section(id byte, r *reader) error {
	if id == sectionCustom {
		// Positions in the code have moved, so that what debuggers know of them is wrong. Names of functions still hold.
		name := string(r.bytes(int(r.u32())))
		if r.err == nil && !strings.HasPrefix(name, ".debug_") {
			m.copy(id, r.data)
		}
		m.ofGo = m.ofGo || name == "go:buildid"
		return r.err
	}
	m.before(order[id])
	switch id {
	case sectionGlobal:
		n := r.u32()
		m.addGlobal(n, r.rest())
	case sectionExport:
		n := r.u32()
		m.addExport(n, r.rest())
	case sectionStart: // exported instead
	case sectionCode:
		m.begin(id)
		m.code(r)
		m.end()
	case sectionData:
		if m.named {
			m.copy(id, r.data)
			break
		}
		m.begin(id)
		m.out = appendJoined(m.out, r.data)
		m.end()
	default:
		m.copy(id, r.data)
		switch id {
		case sectionImport:
			m.importedFunctions, m.imported = countImports(r)
		case sectionPieces:
			m.named = true
		}
	}
	return r.err
}

// before adds our global and export where the module has no such section of its own before the one at a position.
func (m *metered) before(position int) {
	if !m.global && position > order[sectionGlobal] {
		m.addGlobal(0, nil)
	}
	if !m.export && position > order[sectionExport] {
		m.addExport(0, nil)
	}
}

// begin begins a section, with room for its length.
func (m *metered) begin(id byte) {
	m.out = append(m.out, id, 0x80, 0x80, 0x80, 0x80, 0)
	m.begun = len(m.out)
}

// end fills in the length.
func (m *metered) end() {
	size := len(m.out) - m.begun
	for k := m.begun - 5; k < m.begun; k++ {
		m.out[k] |= byte(size) & 0x7f
		size >>= 7
	}
}

func (m *metered) copy(id byte, body []byte) {
	m.begin(id)
	m.out = append(m.out, body...)
	m.end()
}

// addGlobal writes the section of globals with n that are there and ours: a variable i64 of 0.
func (m *metered) addGlobal(n uint32, there []byte) {
	m.global, m.fuel = true, m.imported+n
	r := &reader{data: there}
	for k := uint32(0); k < n && r.err == nil; k++ {
		number := !r.done() && r.data[r.at] >= 0x7c
		r.valueType()
		if r.byte() != 0 {
			m.variables = append(m.variables, m.imported+k)
			m.lasting = m.lasting || !number
		}
		for r.instruction() != opEnd && r.err == nil {
		}
	}
	m.begin(sectionGlobal)
	m.out = append(append(appendU32(m.out, n+1), there...), 0x7e, 1, opI64Const, 0, opEnd)
	m.end()
}

func (m *metered) addExport(n uint32, there []byte) {
	m.export = true
	m.begin(sectionExport)
	if m.start != nil {
		n++
	}
	m.out = append(appendU32(m.out, n+1+uint32(len(m.variables))), there...)
	if m.start != nil {
		m.out = append(appendU32(m.out, uint32(len(Start))), Start...)
		m.out = append(append(m.out, 0), m.start...)
	}
	m.addName(Fuel, m.fuel)
	for k, index := range m.variables {
		m.addName(Global(k), index)
	}
	m.end()
}

func (m *metered) addName(name string, global uint32) {
	m.out = append(appendU32(m.out, uint32(len(name))), name...)
	m.out = appendU32(append(m.out, 3), global)
}

// code writes every function, with its loops counted.
func (m *metered) code(r *reader) {
	f := function{ofGo: m.ofGo, count: m.counting()}
	n := r.u32()
	m.out = appendU32(m.out, n)
	for k := range n {
		f.index = m.importedFunctions + k
		size := int(r.u32())
		code := reader{data: r.bytes(size), base: r.base + r.at - size}
		if r.err != nil {
			return
		}
		for variables := code.u32(); variables > 0 && code.err == nil; variables-- {
			code.u32()
			code.valueType()
		}
		if r.err = f.read(code); r.err != nil {
			return
		}
		m.out = f.appendTo(m.out)
	}
	m.lasting = m.lasting || f.lasting
}

// counting are the instructions at the head of a loop.
func (m *metered) counting() []byte {
	get := appendU32([]byte{opGlobalGet}, m.fuel)
	var code []byte
	code = append(append(code, get...), opI64Const, 1, opI64Sub)
	code = appendU32(append(code, opGlobalSet), m.fuel)
	code = append(append(code, get...), opI64Const, 0, opI64LtS)
	return append(code, opIf, 0x40, opUnreachable, opEnd)
}

func countImports(r *reader) (functions, globals uint32) {
	for range r.u32() {
		r.bytes(int(r.u32())) // module
		r.bytes(int(r.u32())) // name
		switch kind := r.byte(); kind {
		case 0:
			functions++
			r.u32()
		case 1: // a table
			r.valueType()
			r.limits()
		case 2: // a memory
			r.limits()
		case 3:
			globals++
			r.valueType()
			r.byte()
		case 4: // a tag
			r.byte()
			r.u32()
		default:
			r.fail("an import of unknown kind %d", kind)
		}
		if r.err != nil {
			return 0, 0
		}
	}
	return functions, globals
}

func appendU32(to []byte, v uint32) []byte {
	for ; v >= 0x80; v >>= 7 {
		to = append(to, byte(v)|0x80)
	}
	return append(to, byte(v))
}
