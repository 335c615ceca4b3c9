//go:build linux

package tracer

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/arch/x86/x86asm"
)

const (
	movEAX     = "\xb8\x27\x00\x00\x00"         // mov eax, 39
	xorEAX     = "\x31\xc0"                     // xor eax, eax
	compareRIP = "\x80\x3d\x00\x10\x00\x00\x07" // cmp byte [rip+0x1000], 7
	branch     = "\x74\x17"                     // je +0x17
)

func TestLeadStartsAtTheLastLongInstruction(t *testing.T) {
	for code, want := range map[string]callSite{
		xorEAX + movEAX:                       {movEAX, 5},
		movEAX + compareRIP + branch + xorEAX: {compareRIP + branch + xorEAX, 7},
		xorEAX:                                {},
		movEAX + "\xc3" + xorEAX:              {}, // ret
		"\xe8\x00\x00\x00\x00":                {}, // call
		movEAX + codeSyscall:                  {},
		movEAX + "\xb8\x00":                   {}, // the SYSCALL is part of another instruction
	} {
		site, ok := leadOf([]byte(code))
		if assert.Equal(t, want.lead != "", ok, "% x", code) && ok {
			assert.Equal(t, want, site)
		}
	}
}

func TestThunkKeepsRelativeTargets(t *testing.T) {
	const from, address = 0x7000_0000_0000, 0x7000_4000_0000
	site := callSite{lead: compareRIP + branch}
	code, ok := site.thunk(address, from)
	require.True(t, ok)
	compare, _ := decode(code)
	jump, _ := decode(code[compare.Len:])
	operand := compare.Args[0].(x86asm.Mem)
	assert.EqualValues(t, from+7+0x1000, address+int64(compare.Len)+int64(int32(operand.Disp)))
	assert.Equal(t, x86asm.Imm(7), compare.Args[1])
	assert.Equal(t, x86asm.JE, jump.Op)
	assert.EqualValues(t, from+9+0x17, address+int64(compare.Len+jump.Len)+int64(jump.Args[0].(x86asm.Rel)))

	_, ok = site.thunk(address+1<<32, from)
	assert.False(t, ok, "out of reach")
}

func FuzzThunk(f *testing.F) {
	f.Add([]byte(movEAX + compareRIP + branch + xorEAX))
	f.Fuzz(func(t *testing.T, code []byte) {
		if site, ok := leadOf(code); ok {
			assert.GreaterOrEqual(t, site.replaced, jumpSize)
			site.thunk(1<<20, 1<<22)
		}
	})
}
