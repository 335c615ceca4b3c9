//go:build linux

package tracer

import (
	"bytes"
	"debug/elf"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

const textOffset = 212

// library returns an ELF file in which one function is followed by a table of data.
func library(function, table string) []byte {
	const unwind, frame = 176, 196
	size := uint64(textOffset + len(function) + len(table))
	return slices.Concat(
		Bytes(&elf.Header64{
			Ident: [16]byte{0x7f, 'E', 'L', 'F', 2, 1, 1}, Version: 1, Phoff: 64, Phentsize: 56, Phnum: 2,
		}),
		Bytes(&elf.Prog64{Type: uint32(elf.PT_LOAD), Flags: uint32(elf.PF_X), Filesz: size}),
		Bytes(&elf.Prog64{Type: uint32(elf.PT_GNU_EH_FRAME), Off: unwind, Vaddr: unwind, Filesz: frame - unwind}),
		Bytes(&[5]int32{0x3b031b01, 0, 1, textOffset - unwind, frame - unwind}),
		Bytes(&[4]int32{12, 0, textOffset - frame - 8, int32(len(function))}),
		[]byte(function+table))
}

func TestOnlyRealInstructionsAreTrapped(t *testing.T) {
	const lookalike = "\xf3\x0f\x1e\xfa\x83\xe0\x0f\x31\xd2" // endbr64; and eax, 15; xor edx, edx
	const at = uint64(textOffset + len(lookalike))
	file := library(lookalike+codeRDTSC+codeCPUID+"\xc3", codeRDTSC)
	assert.Equal(t, []uint64{at, at + 2}, findSites(bytes.NewReader(file)).traps)
}

func TestInstructionsAfterVZEROUPPERAreFound(t *testing.T) {
	for _, vzero := range []string{"\xc5\xf8\x77", "\xc5\xfc\x77", "\xc4\xe1\x78\x77"} {
		before := vzero + "\xb8\x0f\x31\x00\x00" + vzero // mov eax, 0x310f holds the bytes of rdtsc
		file := library(before+codeCPUID+"\xc3", "")
		assert.Equal(t, []uint64{uint64(textOffset + len(before))}, findSites(bytes.NewReader(file)).traps, "%x", vzero)
	}
}

func FuzzFindSites(f *testing.F) {
	f.Add(library("\xc5\xf8\x77"+codeRDTSCP, codeCPUID))
	f.Fuzz(func(t *testing.T, file []byte) {
		for _, site := range findSites(bytes.NewReader(file)).traps {
			assert.EqualValues(t, 0x0f, file[site])
		}
	})
}
