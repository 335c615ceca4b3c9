//go:build linux && amd64

package tracer

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"math"
)

// callSites are the Go runtime's frequent system calls. In each, the instructions just before SYSCALL move to a thunk
// that continues in guestFastCall. Calling the thunk is safe because Go code has no red zone. A site that is not
// found stops like any other call.
var callSites = []struct{ before, moved string }{
	{"\x48\x89\xe7\xbe\x00\x00\x00\x00", "\xb8\x23\x00\x00\x00"},                 // usleep
	{"\x4c\x8b\x44\x24\x20\x44\x8b\x4c\x24\x28", "\xb8\xca\x00\x00\x00"},         // futex
	{"\x44\x8b\x54\x24\x1c\x49\xc7\xc0\x00\x00\x00\x00", "\xb8\x19\x01\x00\x00"}, // epollwait, up to Go 1.19
	{"\x49\x89\xf2\x48\x89\xfa", "\x48\x89\xce\x48\x89\xdf"},                     // Syscall6
}

// cputicks is the end of runtime.cputicks, which seeds the runtime's random numbers.
const cputicks = "\x0f\x01\xf9\x48\xc1\xe2\x20\x48\x01\xd0" + // rdtscp; shl rdx, 32; add rax, rdx
	"\x48\x89\x44\x24\x08\xc3" + // mov [rsp+8], rax; ret
	"\x0f\xae\xf0\x0f\xae\xe8\x0f\x31" // mfence; lfence; rdtsc

const (
	thunkSize             = 16
	opCall, opJump, opNop = 0xe8, 0xe9, 0x90
)

// appendBranch adds a relative call or jump to code that starts at the given address.
func appendBranch(code []byte, start uint64, op byte, target uint64) []byte {
	end := start + uint64(len(code)) + 5
	return binary.LittleEndian.AppendUint32(append(code, op), uint32(target-end))
}

func writeThunks(region []byte) {
	for i, site := range callSites {
		at := uint64(thunkOffset + i*thunkSize)
		copy(region[at:], appendBranch([]byte(site.moved), at, opJump, fastCallOffset))
	}
}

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
	for i, site := range callSites {
		found := bytes.Index(text, []byte(site.before+site.moved+"\x0f\x05"))
		if at := base + uint64(found+len(site.before)); found >= 0 && at < math.MaxInt32 {
			padding := bytes.Repeat([]byte{opNop}, len(site.moved)-5)
			t.poke(at, appendBranch(padding, at, opCall, uint64(regionAddress+thunkOffset+i*thunkSize)))
		}
	}
	found := bytes.Index(text, []byte(cputicks))
	if found < 0 {
		return false
	}
	at := base + uint64(found)
	t.poke(at, binary.LittleEndian.AppendUint64([]byte{0x48, 0xa1}, sharedAddress)) // mov rax, [Shared.Now]
	t.poke(at+16, []byte{0xeb, 0xee})                                               // jmp to that mov
	return true
}
