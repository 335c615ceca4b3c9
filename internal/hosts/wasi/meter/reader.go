package meter

import "fmt"

// reader reads a part of a module. After an error it returns zeros.
type reader struct {
	data []byte
	at   int
	// base is where data begins in the module, for errors.
	base int
	err  error
}

func (r *reader) done() bool { return r.at >= len(r.data) }

func (r *reader) rest() []byte { return r.data[r.at:] }

func (r *reader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("at byte %d: %s", r.base+r.at, fmt.Sprintf(format, args...))
		r.at = len(r.data)
	}
}

func (r *reader) byte() byte {
	if r.at < len(r.data) {
		r.at++
		return r.data[r.at-1]
	}
	r.early()
	return 0
}

func (r *reader) early() { r.fail("the module is truncated") }

func (r *reader) bytes(n int) []byte {
	if n < 0 || n > len(r.data)-r.at {
		r.early()
		return nil
	}
	r.at += n
	return r.data[r.at-n : r.at]
}

func (r *reader) u32() uint32 {
	v := uint32(0)
	for shift := 0; ; shift += 7 {
		b := r.byte()
		if shift == 28 && b > 0x0f {
			r.fail("a number is too large")
			return 0
		}
		v |= uint32(b&0x7f) << shift
		if b < 0x80 {
			return v
		}
	}
}

func (r *reader) i32() int32 { return int32(r.signed(32)) }

func (r *reader) i64() int64 { return r.signed(64) }

func (r *reader) signed(bits int) int64 {
	v := int64(0)
	for shift := 0; shift < bits; shift += 7 {
		b := r.byte()
		v |= int64(b&0x7f) << shift
		if unused := 64 - 7 - shift; b < 0x80 {
			return v << max(unused, 0) >> max(unused, 0)
		}
	}
	r.fail("a number is too large")
	return 0
}

// skip passes over a number of any size.
func (r *reader) skip() {
	if r.at < len(r.data) && r.data[r.at] < 0x80 { // nearly always
		r.at++
		return
	}
	r.skipLong()
}

func (r *reader) skipLong() {
	for range 10 {
		if r.byte() < 0x80 {
			return
		}
	}
	r.fail("a number is too large")
}

// valueType passes over a type of values.
func (r *reader) valueType() {
	if b := r.byte(); b == 0x63 || b == 0x64 { // a reference that says to what
		r.skip()
	}
}

// limits passes over the size of a table or memory.
func (r *reader) limits() {
	flags := r.byte()
	r.skip()
	if flags&1 != 0 {
		r.skip()
	}
}

// Instructions that are written, or looked for.
const (
	opUnreachable        = 0x00
	opBlock              = 0x02
	opLoop               = 0x03
	opIf                 = 0x04
	opTry                = 0x06
	opEnd                = 0x0b
	opBr                 = 0x0c
	opBrIf               = 0x0d
	opBrTable            = 0x0e
	opCall               = 0x10
	opCallIndirect       = 0x11
	opReturnCall         = 0x12
	opReturnCallIndirect = 0x13
	opDelegate           = 0x18
	opTryTable           = 0x1f
	opLocalGet           = 0x20
	opLocalSet           = 0x21
	opGlobalGet          = 0x23
	opGlobalSet          = 0x24
	opTableSet           = 0x26
	opI32Const           = 0x41
	opI64Const           = 0x42
	opI64LtS             = 0x53
	opI64Sub             = 0x7d
	opBulk               = 0xfc
)

// What opBulk does besides, by its second number.
const (
	bulkDataDrop  = 9
	bulkTableInit = 12
	bulkElemDrop  = 13
	bulkTableCopy = 14
	bulkTableGrow = 15
	bulkTableFill = 17
)

// empty is the type of a block that takes and leaves no values.
const empty = 0x40

// operands has what belongs to each instruction, by its first byte: nothing (-), a number (n), an address (a), or something else (*).
const operands = "" +
	"--nnn-nnnn--nn*-" +
	"n*n*nn  n---*  *" +
	"nnnnnnn aaaaaaaa" +
	"aaaaaaaaaaaaaaan" +
	"nnn**-----------" +
	"----------------" +
	"----------------" +
	"----------------" +
	"----------------" +
	"----------------" +
	"----------------" +
	"----------------" +
	"-----           " +
	"n-n             " +
	"                " +
	"            *** "

// instruction passes over one instruction with what belongs to it, and returns its first byte.
func (r *reader) instruction() byte {
	if r.done() {
		return r.byte()
	}
	op := r.data[r.at]
	r.at++
	switch operands[op] {
	case '-':
	case 'n':
		r.skip()
	case 'a':
		r.address()
	case '*':
		r.special(op)
	default:
		r.fail("instruction %#02x is unknown", op)
	}
	return op
}

// special passes over what else may belong to an instruction.
func (r *reader) special(op byte) {
	switch op {
	case opCallIndirect, opReturnCallIndirect:
		r.skip()
		r.skip()
	case opBrTable:
		for range r.u32() {
			r.skip()
			if r.err != nil {
				return
			}
		}
		r.skip()
	case 0x1c: // a select that says of which types
		for range r.u32() {
			r.valueType()
			if r.err != nil {
				return
			}
		}
	case opTryTable:
		r.tryTable()
	case 0x43:
		r.bytes(4)
	case 0x44:
		r.bytes(8)
	case opBulk:
		r.bulk()
	case 0xfd:
		r.vector()
	case 0xfe: // atomic
		if r.u32() == 3 {
			r.byte()
		} else {
			r.address()
		}
	}
}

// address passes over where a load or store goes.
func (r *reader) address() {
	if align := r.u32(); align&0x40 != 0 {
		r.skip() // which memory
	}
	r.skip()
}

func (r *reader) tryTable() {
	r.skip()
	for range r.u32() {
		if kind := r.byte(); kind <= 1 {
			r.skip()
		}
		r.skip()
		if r.err != nil {
			return
		}
	}
}

// bulk passes over the rest of an instruction for whole ranges of a memory or table, or one that converts without trapping.
func (r *reader) bulk() {
	switch op := r.u32(); {
	case op <= 7:
	case op == 8, op == 10, op == 12, op == 14:
		r.skip()
		r.skip()
	case op <= 17:
		r.skip()
	default:
		r.fail("instruction 0xfc %d is unknown", op)
	}
}

// vector passes over the rest of an instruction for vectors.
func (r *reader) vector() {
	switch op := r.u32(); {
	case op <= 11, op == 92, op == 93:
		r.address()
	case op == 12, op == 13:
		r.bytes(16)
	case op >= 21 && op <= 34:
		r.byte()
	case op >= 84 && op <= 91:
		r.address()
		r.byte()
	}
}
