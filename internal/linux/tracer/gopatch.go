//go:build linux && amd64

package tracer

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"io"

	"raftsim/internal/linux/tracer/inproc"
)

// Go's code has no unwind table, so the places to patch are recognized by their instructions.
const (
	// The function Syscall6 makes all calls but those of the runtime itself, which numberSite finds.
	beforeSyscall6, leadOfSyscall6 = "\x49\x89\xf2\x48\x89\xfa", "\x48\x89\xce\x48\x89\xdf"

	// cputicks is the end of runtime.cputicks, which seeds the runtime's random numbers.
	cputicks = "\x0f\x01\xf9\x48\xc1\xe2\x20\x48\x01\xd0" + // rdtscp; shl rdx, 32; add rax, rdx
		"\x48\x89\x44\x24\x08\xc3" + // mov [rsp+8], rax; ret
		"\x0f\xae\xf0\x0f\xae\xe8\x0f\x31" // mfence; lfence; rdtsc
)

// addGo adds the sites of Go's runtime, if the file has one.
func (s *fileSites) addGo(image *elf.File) {
	section := image.Section(".text")
	if section == nil || image.Section(".go.buildinfo") == nil {
		return
	}
	text := make([]byte, min(section.Size, 1<<20)) // the runtime is linked first
	if _, err := io.ReadFull(section.Open(), text); err != nil {
		return
	}
	if found := bytes.Index(text, []byte(beforeSyscall6+leadOfSyscall6+codeSyscall)); found >= 0 {
		offset := section.Offset + uint64(found+len(beforeSyscall6+leadOfSyscall6))
		s.calls[offset] = callSite{leadOfSyscall6, len(leadOfSyscall6)}
	}
	if found := bytes.Index(text, []byte(cputicks)); found >= 0 {
		s.cputicks = section.Addr + uint64(found)
	}
}

// patchCputicks makes the function at an address return the virtual time.
func (t *Thread) patchCputicks(address uint64) {
	t.poke(address, binary.LittleEndian.AppendUint64([]byte{0x48, 0xa1}, inproc.SharedAddress)) // mov rax, [Shared.Now]
	t.poke(address+16, []byte{0xeb, 0xee})                                                      // jmp to that mov
}
