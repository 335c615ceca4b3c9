package main

import (
	"bytes"
	"debug/gosym"
	"encoding/binary"
	"errors"

	"golang.org/x/arch/arm64/arm64asm"
	"golang.org/x/arch/x86/x86asm"
)

func relocateAMD64(l *linker, f *gosym.Func, address uint64, offset int) (int, error) {
	const undefined = 0x06 // an opcode that 64-bit mode lacks
	inst, err := x86asm.Decode(l.code[offset:], 64)
	if err != nil {
		return 0, err
	}
	for _, arg := range inst.Args {
		if m, ok := arg.(x86asm.Mem); ok && (m.Base == x86asm.RIP || m.Segment == x86asm.FS) {
			return 0, errData
		}
	}
	distance, relative := inst.Args[0].(x86asm.Rel)
	target, end := address+uint64(inst.Len)+uint64(distance), offset+inst.Len
	if !relative || contains(f, target) {
		return inst.Len, nil
	}
	if inst.PCRel != 4 {
		return 0, errors.New("leaves its function by a short jump")
	}
	callee, err := l.callee(target)
	if callee == fatal {
		copy(l.code[offset:], bytes.Repeat([]byte{undefined}, inst.Len))
	} else {
		binary.LittleEndian.PutUint32(l.code[end-4:], uint32(callee-end))
	}
	return inst.Len, err
}

func relocateARM64(l *linker, f *gosym.Func, address uint64, offset int) (int, error) {
	const size, distanceMask, undefined = 4, 1<<26 - 1, 0
	inst, err := arm64asm.Decode(l.code[offset:])
	if err != nil { // padding, or a constant that the function loads
		return size, nil
	}
	if inst.Op == arm64asm.ADRP {
		return 0, errData
	}
	for i, arg := range inst.Args {
		distance, relative := arg.(arm64asm.PCRel)
		target := address + uint64(distance)
		if !relative || contains(f, target) {
			continue
		}
		if i > 0 { // only B and BL have no other operand
			return 0, errData
		}
		callee, err := l.callee(target)
		word := inst.Enc&^distanceMask | uint32((callee-offset)/size)&distanceMask
		if callee == fatal {
			word = undefined
		}
		binary.LittleEndian.PutUint32(l.code[offset:], word)
		return size, err
	}
	return size, nil
}
