package wasi

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// idleWorld is one for programs that only end.
type idleWorld struct{ World }

func (idleWorld) Worked(int64) {}

// leaving is a program that exits with the sum of what it finds, and leaves other things there: its data is 5, its variable 7, and its memory a page.
func leaving(more ...byte) []byte {
	section := func(id byte, body ...byte) []byte {
		return append(binary.AppendUvarint([]byte{id}, uint64(len(body))), body...)
	}
	text := func(s string) []byte { return append([]byte{byte(len(s))}, s...) }
	code := slices.Concat([]byte{0},
		[]byte{0x41, 8, 0x2d, 0, 0},                         // the byte at 8
		[]byte{0x41, 0xe8, 7, 0x2d, 0, 0, 0x6a},             // + the byte at 1000
		[]byte{0x23, 0, 0x6a},                               // + the variable
		[]byte{0x3f, 0, 0x6a},                               // + memory.size
		[]byte{0x41, 0xac, 2, 0x40, 0, 0x6a},                // + memory.grow 300
		[]byte{0x41, 0x80, 0xc8, 0xd0, 7, 0x2d, 0, 0, 0x6a}, // + the byte at 16,000,000
		more,                                 // …
		[]byte{0x41, 8, 0x41, 9, 0x3a, 0, 0}, // 9 to each of them
		[]byte{0x41, 0xe8, 7, 0x41, 9, 0x3a, 0, 0},             //
		[]byte{0x41, 9, 0x24, 0},                               //
		[]byte{0x41, 0x80, 0xc8, 0xd0, 7, 0x41, 9, 0x3a, 0, 0}, //
		[]byte{0x10, 0, 0x0b})                                  // proc_exit
	return slices.Concat([]byte("\x00asm\x01\x00\x00\x00"),
		section(1, 2, 0x60, 1, 0x7f, 0, 0x60, 0, 0),
		section(2, slices.Concat([]byte{1}, text(namespace), text("proc_exit"), []byte{0, 0})...),
		section(3, 1, 1),
		section(4, 1, 0x70, 0, 1),
		section(5, 1, 0, 1),
		section(6, 1, 0x7f, 1, 0x41, 7, 0x0b),
		section(7, slices.Concat([]byte{2}, text("_start"), []byte{0, 1}, text("memory"), []byte{2, 0})...),
		section(10, append(binary.AppendUvarint([]byte{1}, uint64(len(code))), code...)...),
		section(11, 1, 0, 0x41, 8, 0x0b, 1, 5))
}

func TestEveryProgramFindsAllNew(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	for name, test := range map[string]struct {
		more []byte
		sum  uint32
		idle int
	}{
		"what can be made as new": {nil, 14, 1},
		// It adds 1 if the first entry of its table is null, and makes it a function.
		"a table, which cannot": {[]byte{0x41, 0, 0x25, 0, 0xd1, 0x6a, 0x41, 0, 0xd2, 1, 0x26, 0}, 15, 0},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := Compile(leaving(test.more...), 32<<20)
			require.NoError(t, err)
			defer func() { require.NoError(t, p.Close()) }()
			for range 3 {
				exit := p.Run(idleWorld{}, Start{Patience: 1})
				require.Equal(t, Exit{Code: test.sum}, exit)
				require.Len(t, p.machines.idle, test.idle)
			}
		})
	}
}
