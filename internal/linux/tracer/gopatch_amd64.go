//go:build linux

package tracer

import (
	"bytes"
	"debug/elf"
	"encoding/binary"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/tracer/inproc"
)

// Go's code has no unwind table, so the places to patch are recognized by their instructions.
var (
	// The function Syscall6 makes all calls but those of the runtime itself, which numberSite finds.
	beforeSyscall6Routine, leadOfSyscall6Routine abi.Routine
	// cputicksRoutine is the end of runtime.cputicks, which seeds the runtime's random numbers. virtualTicksRoutine
	// replaces it, and has the same two entry points.
	cputicksRoutine, virtualTicksRoutine abi.Routine

	beforeSyscall6, leadOfSyscall6 = string(beforeSyscall6Routine.Code()), string(leadOfSyscall6Routine.Code())
)

const goAnchorFunction = "runtime.cputicks"

const unrecognizedGo = "it runs slower, and its TLS needs a key log"

// addGo adds the sites of Go's runtime, if the file has one.
func (s *fileSites) addGo(image *elf.File) {
	const functionAlignment = 32
	text, section := goText(image)
	s.isGo = text != nil
	if found := bytes.Index(text, []byte(beforeSyscall6+leadOfSyscall6+codeSyscall)); found >= 0 {
		offset := section.Offset + uint64(found+len(beforeSyscall6+leadOfSyscall6))
		s.calls[offset] = callSite{leadOfSyscall6, len(leadOfSyscall6)}
	}
	if found := bytes.Index(text, cputicksRoutine.Code()); found >= 0 {
		s.cputicks = section.Addr + uint64(found)
		s.goAnchor = s.cputicks &^ (functionAlignment - 1)
	}
}

// siteInPrologue requires the stack check of the convention that passes arguments in registers, as since Go 1.17.
func siteInPrologue(code []byte, entry uint64) keyLogSite {
	const compareWithStackGuard, subByte, subWord = "\x3b\x66\x10", "\x48\x83\xec", "\x48\x81\xec"
	checked := false
	for at := 0; at < len(code); {
		inst, ok := decode(code[at:])
		if !ok {
			break
		}
		b := code[at : at+inst.Len]
		site := keyLogSite{address: entry + uint64(at), length: uint64(len(b))}
		switch {
		case bytes.HasSuffix(b, []byte(compareWithStackGuard)):
			checked = true
		case checked && bytes.HasPrefix(b, []byte(subByte)):
			site.operand = uint64(int8(b[len(subByte)]))
			return site
		case checked && bytes.HasPrefix(b, []byte(subWord)):
			site.operand = uint64(int32(binary.LittleEndian.Uint32(b[len(subWord):])))
			return site
		}
		at += inst.Len
	}
	return keyLogSite{}
}

// emulatePrologue makes room for the function's frame.
func (t *Thread) emulatePrologue(site keyLogSite) bool {
	t.regs.SP -= site.operand
	return true
}

func goFramePointer(r *inproc.Registers) uint64 { return r.BP }

func goArguments(r *inproc.Registers) [8]uint64 {
	return [...]uint64{r.AX, r.BX, r.CX, r.DI, r.SI, r.R8, r.R9, r.R10}
}
