//go:build linux

package tracer

import (
	"bytes"
	"encoding/binary"

	"golang.org/x/arch/x86/x86asm"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/tracer/inproc"
)

// A SYSCALL instruction is too short to be replaced by a jump. The tracer replaces an earlier instruction instead, by a
// jump to a thunk that executes the instructions up to the SYSCALL and then enters package inproc. All other code stays
// in place, so branches into it remain valid, and a thread can always be sent back to the original SYSCALL.

const (
	opJump, opNop         = 0xe9, 0x90
	jumpSize, maxLeadSize = 5, 48
)

// callRoutine is a SYSCALL instruction. thunkTailRoutine ends a thunk, and has a placeholder for the return address.
// numberRoutine loads the number of a call, which is in its last four bytes.
var (
	callRoutine, thunkTailRoutine, numberRoutine abi.Routine

	codeSyscall = string(callRoutine.Code())
)

const placeholder = 0x1122334455667788

// callSite is a SYSCALL instruction that can be redirected.
type callSite struct {
	// lead holds the instructions before it. A jump replaces its first bytes, of which there are replaced.
	lead     string
	replaced int
}

// leadOf finds the lead of the SYSCALL that follows code, which starts with an instruction.
func leadOf(code []byte) (site callSite, ok bool) {
	start := -1
	for at := 0; at < len(code); {
		inst, valid := decode(code[at:])
		switch {
		case !valid:
			return site, false
		case !movable(inst, code[at]):
			start = -1
		case inst.Len >= jumpSize:
			start, site.replaced = at, inst.Len
		}
		at += inst.Len
	}
	if start < 0 || len(code)-start > maxLeadSize {
		return site, false
	}
	site.lead = string(code[start:])
	return site, true
}

func isShortBranch(opcode byte) bool { return opcode&0xf0 == 0x70 }

// movable reports whether a thunk can execute an instruction and continue with the next.
func movable(inst x86asm.Inst, firstByte byte) bool {
	switch inst.Op {
	case x86asm.MOV, x86asm.MOVSXD, x86asm.MOVZX, x86asm.MOVSX, x86asm.LEA, x86asm.NOP, x86asm.XOR, x86asm.AND,
		x86asm.OR, x86asm.ADD, x86asm.SUB, x86asm.CMP, x86asm.TEST, x86asm.NOT, x86asm.NEG, x86asm.SHL, x86asm.SHR,
		x86asm.CMOVA, x86asm.CMOVBE:
		return true
	}
	return isShortBranch(firstByte)
}

// appendDistance adds the 32-bit distance to a target, for code at an address. It reports false if that is too far.
func appendDistance(code []byte, address, target uint64) ([]byte, bool) {
	distance := int64(target - (address + uint64(len(code)) + 4))
	return binary.LittleEndian.AppendUint32(code, uint32(distance)), distance == int64(int32(distance))
}

// thunk returns the code to place at an address, for a lead that starts at from.
func (site callSite) thunk(address, from uint64) (code []byte, ok bool) {
	for rest := []byte(site.lead); len(rest) > 0; {
		inst, _ := decode(rest)
		from, ok = from+uint64(inst.Len), true
		switch {
		case isShortBranch(rest[0]):
			code, ok = appendDistance(append(code, 0x0f, rest[0]+0x10), address, from+uint64(int8(rest[1])))
		case inst.PCRel > 0: // the distance counts from the end of the instruction, which an immediate may follow
			immediate := rest[inst.PCRelOff+4 : inst.Len]
			target := from + uint64(int32(binary.LittleEndian.Uint32(rest[inst.PCRelOff:])))
			code, ok = appendDistance(append(code, rest[:inst.PCRelOff]...), address+uint64(len(immediate)), target)
			code = append(code, immediate...)
		default:
			code = append(code, rest[:inst.Len]...)
		}
		if rest = rest[inst.Len:]; !ok {
			return nil, false
		}
	}
	back := from + inproc.CallSize
	return append(code, bytes.Replace(thunkTailRoutine.Code(), Bytes(new(uint64(placeholder))), Bytes(&back), 1)...), true
}

func (t *Thread) redirect(m *codeMapping, address uint64) bool {
	site, known := m.sites.calls[address-m.address+m.offset]
	if !known {
		site = numberSite(t.saved.Call)
	}
	code := make([]byte, 1+len(site.lead))
	return t.readCode(address-uint64(len(code)), code) && string(code[1:]) == site.lead &&
		(known || !isREX(code[0])) && t.patchSite(site, address)
}

// numberSite returns the site whose lead only loads the number of its call. It serves code without an unwind table,
// such as Go's runtime. The match is reliable because it includes that number, unless a REX prefix makes the
// instruction load another register.
func numberSite(call uint64) callSite {
	load := numberRoutine.Code()
	binary.LittleEndian.PutUint32(load[len(load)-4:], uint32(call))
	return callSite{string(load), len(load)}
}

func isREX(b byte) bool { return b&0xf0 == 0x40 }

// patchSite redirects the SYSCALL at an address, and reports whether a thunk area was in reach.
func (t *Thread) patchSite(site callSite, address uint64) bool {
	from := address - uint64(len(site.lead))
	for i := range t.redirects.areas {
		area := &t.redirects.areas[i]
		jump, near := appendDistance([]byte{opJump}, from, area.next)
		code, ok := site.thunk(area.next, from)
		code = append(code, make([]byte, -len(code)&7)...)
		if near && ok && area.next+uint64(len(code)) <= area.end {
			t.poke(area.next, code)
			t.patch(from, append(jump, bytes.Repeat([]byte{opNop}, site.replaced-jumpSize)...))
			area.next += uint64(len(code))
			return true
		}
	}
	return false
}
