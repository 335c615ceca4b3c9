//go:build linux && amd64

package tracer

import (
	"bytes"
	"debug/elf"
	"encoding/binary"

	"raftsim/internal/tracer/inproc"
)

// goSites are the Go runtime's frequent system calls. Its code has no unwind table, so each is recognized by the
// instructions before it. A site that is not found stops like any other call.
var goSites = []struct{ before, lead string }{
	{"\x48\x89\xe7\xbe\x00\x00\x00\x00", "\xb8\x23\x00\x00\x00"},                 // usleep
	{"\x4c\x8b\x44\x24\x20\x44\x8b\x4c\x24\x28", "\xb8\xca\x00\x00\x00"},         // futex
	{"\x44\x8b\x54\x24\x1c\x49\xc7\xc0\x00\x00\x00\x00", "\xb8\x19\x01\x00\x00"}, // epollwait, up to Go 1.19
	{"\x49\x89\xf2\x48\x89\xfa", "\x48\x89\xce\x48\x89\xdf"},                     // Syscall6
}

// cputicks is the end of runtime.cputicks, which seeds the runtime's random numbers.
const cputicks = "\x0f\x01\xf9\x48\xc1\xe2\x20\x48\x01\xd0" + // rdtscp; shl rdx, 32; add rax, rdx
	"\x48\x89\x44\x24\x08\xc3" + // mov [rsp+8], rax; ret
	"\x0f\xae\xf0\x0f\xae\xe8\x0f\x31" // mfence; lfence; rdtsc

// patchGo rewrites a Go program's runtime in memory, and reports whether it no longer uses rdtsc.
func (t *Thread) patchGo(program *elf.File, entry uint64) bool {
	section := program.Section(".text")
	if section == nil || program.Section(".go.buildinfo") == nil {
		return false
	}
	base := section.Addr + entry - program.Entry
	text := make([]byte, min(section.Size, 1<<20)) // the runtime is linked first
	if !t.Read(base, text) {
		return false
	}
	for _, site := range goSites {
		if found := bytes.Index(text, []byte(site.before+site.lead+codeSyscall)); found >= 0 {
			t.redirect(callSite{site.lead, len(site.lead)}, base+uint64(found+len(site.before+site.lead)))
		}
	}
	found := bytes.Index(text, []byte(cputicks))
	if found < 0 {
		return false
	}
	at := base + uint64(found)
	t.poke(at, binary.LittleEndian.AppendUint64([]byte{0x48, 0xa1}, inproc.SharedAddress)) // mov rax, [Shared.Now]
	t.poke(at+16, []byte{0xeb, 0xee})                                                      // jmp to that mov
	return true
}
