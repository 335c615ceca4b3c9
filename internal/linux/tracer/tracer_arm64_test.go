//go:build linux

package tracer

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/tracer/inproc"
)

var codeSyscall = string(injectCode[:instructionSize])

// resultAtNextCall returns the result of the previous call, which is in the register of the next one's first argument.
func resultAtNextCall(_ uint64, t *Thread) uint64 { return t.saved.Arg(0) }

// A Go release that changes this code would stop the decryption of TLS.
func TestCurrentGoRuntimeIsRecognized(t *testing.T) {
	program, err := os.ReadFile("/proc/self/exe")
	require.NoError(t, err)
	assert.NotZero(t, findSites(bytes.NewReader(program)).goAnchor)
}

// The encodings are the output of the GNU assembler.
const (
	loadExclusive  instruction = 0xc85ffc20 // ldaxr x0, [x1]
	storeExclusive instruction = 0xc802fc20 // stlxr w2, x0, [x1]
	readCounter    instruction = 0xd53be040 // mrs x0, cntvct_el0
	readTLS        instruction = 0xd53bd040 // mrs x0, tpidr_el0
	noOperation    instruction = 0xd503201f
)

// retry returns cbnz for a register and a distance in instructions.
func retry(register, distance int) instruction {
	return instruction(0x35000000 | distance&(1<<19-1)<<5 | register)
}

func TestOnlyInstructionsWithVisibleResultsAreTrapped(t *testing.T) {
	code := []instruction{
		readTLS, readCounter,
		loadExclusive, storeExclusive, retry(2, -2),
		loadExclusive, storeExclusive, retry(3, -2),
		noOperation, loadExclusive, storeExclusive, retry(2, -3),
		loadExclusive, storeExclusive,
	}
	// The code crosses the end of the first chunk at every position.
	for shift := range len(code) + 1 {
		start := scanSize - shift*instructionSize
		file := make([]byte, start)
		for _, w := range code {
			file = binary.LittleEndian.AppendUint32(file, uint32(w))
		}
		var sites fileSites
		sites.scan(bytes.NewReader(file), 0, uint64(len(file)))
		var found []int
		for _, site := range sites.traps {
			found = append(found, (int(site.offset)-start)/instructionSize)
		}
		assert.Equal(t, []int{1, 6, 10, 13}, found, "shift %d", shift)
	}
}

func TestSteppedStoreExclusiveSucceeds(t *testing.T) {
	thread := start(t, string(Bytes(&[...]instruction{loadExclusive, storeExclusive, retry(2, -2), noOperation})))
	entry := thread.saved.IP
	thread.saved.X[1] = thread.saved.SP
	thread.prepareSteps()
	for range 3 {
		require.True(t, thread.step())
	}
	assert.Equal(t, entry+3*instructionSize, thread.regs.IP)

	states := []inproc.Registers{{IP: entry + 2*instructionSize}, {IP: entry}, {IP: entry + instructionSize}}
	assert.Equal(t, 1, thread.preemptionPoint(states, 2), "no other thread may run between the load and the store")
}

func TestTablesAmongCodeAreNotTrapped(t *testing.T) {
	table, random := make([]byte, 4<<20), rand.NewChaCha8([32]byte{})
	_, err := random.Read(table)
	require.NoError(t, err)
	binary.LittleEndian.PutUint32(table[1000:], uint32(readCounter))
	binary.LittleEndian.PutUint32(table[2000:], uint32(storeExclusive))
	var sites fileSites
	sites.scan(bytes.NewReader(table), 0, uint64(len(table)))
	assert.Empty(t, sites.traps)
}

func TestAddressesOfStores(t *testing.T) {
	r := inproc.Registers{X: [31]uint64{1: 0x1000, 2: 0xfffffffe}, SP: 0x8000}
	for _, c := range []struct {
		text    string
		word    instruction
		address uint64
		size    int
	}{
		{"str x0, [x1, #16]", 0xf9000820, 0x1010, 8},
		{"strb w0, [x1, #3]", 0x39000c20, 0x1003, 1},
		{"str q0, [x1, #32]", 0x3d800820, 0x1020, 16},
		{"stur w0, [x1, #-4]", 0xb81fc020, 0xffc, 4},
		{"str x0, [x1], #8", 0xf8008420, 0x1000, 8},
		{"str x0, [sp, #-16]!", 0xf81f0fe0, 0x7ff0, 8},
		{"str x0, [x1, w2, sxtw #3]", 0xf822d820, 0xff0, 8},
		{"strh w0, [x1, w2, uxtw]", 0x78224820, 0x100000ffe, 2},
		{"stp x29, x30, [sp, #-32]!", 0xa9be7bfd, 0x7fe0, 16},
		{"stp w0, w3, [x1], #8", 0x28810c20, 0x1000, 8},
		{"stp q0, q1, [x1, #64]", 0xad020420, 0x1040, 32},
		{"ldaddal x2, x0, [x1]", 0xf8e20020, 0x1000, 8},
		{"caspal x4, x5, x6, x7, [x1]", 0x4864fc26, 0x1000, 16},
		{"stlur x0, [x1, #-8]", 0xd91f8020, 0xff8, 8},
		{"st1 {v0.16b-v3.16b}, [x1]", 0x4c002020, 0x1000, 64},
		{"add x0, x1, x2", 0x8b020020, 0x0, 0},
		{"yield", 0xd503203f, 0x0, 0},
	} {
		address, size, ok := c.word.access(&r)
		assert.Equal(t, []any{c.address, c.size, true}, []any{address, size, ok}, c.text)
	}
	for _, w := range []instruction{readCounter, 0xd4000001, 0xd50b7420, 0xe400e000} { // svc, dc zva, an SVE store
		_, _, ok := w.access(&r)
		assert.False(t, ok, "%#x", w)
	}
}

func FuzzFindSites(f *testing.F) {
	code := Bytes(&[...]instruction{readCounter, loadExclusive, storeExclusive})
	f.Add(slices.Concat(
		Bytes(&elf.Header64{
			Ident: [16]byte{0x7f, 'E', 'L', 'F', 2, 1, 1}, Version: 1, Phoff: 64, Phentsize: 56, Phnum: 1,
		}),
		Bytes(&elf.Prog64{Type: uint32(elf.PT_LOAD), Flags: uint32(elf.PF_X), Off: 120, Filesz: 12}), code))
	f.Fuzz(func(t *testing.T, file []byte) {
		for _, site := range findSites(bytes.NewReader(file)).traps {
			assert.EqualValues(t, binary.LittleEndian.Uint32(file[site.offset:]), site.original)
		}
	})
}
