package meter_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"

	"raftsim/internal/hosts/wasi/meter"
)

const magic = "\x00asm\x01\x00\x00\x00"

// count exports a function f(n i32) that goes round a loop n times, and more than once within the last round if nested. There is neither
// a global variable nor an export but f.
const count = magic +
	"\x01\x05\x01\x60\x01\x7f\x00" + // the type of f
	"\x03\x02\x01\x00" + // f is of it
	"\x07\x05\x01\x01f\x00\x00" + // and exported
	"\x0a\x13\x01\x11\x00" + // its code, without local variables
	"\x03\x40" + // loop
	"\x20\x00\x41\x01\x6b\x22\x00" + // n = n - 1
	"\x0d\x00" + // again unless that is 0
	"\x0b\x41\x03\x1a" + // end of the loop; a number that looks like a loop, dropped
	"\x0b"

// withGlobal has a global variable and an import of another before it, which has to keep its place.
const withGlobal = magic +
	"\x01\x05\x01\x60\x00\x01\x7f" +
	"\x02\x08\x01\x01e\x01g\x03\x7f\x00" +
	"\x03\x02\x01\x00" +
	"\x06\x06\x01\x7f\x00\x41\x2a\x0b" +
	"\x07\x05\x01\x01f\x00\x00" +
	"\x0a\x06\x01\x04\x00\x23\x01\x0b"

func TestLoopsTakeFuel(t *testing.T) {
	counted, _, err := meter.Add(nil, []byte(count))
	require.NoError(t, err)
	ctx := context.Background()
	r := wazero.NewRuntime(ctx)
	defer r.Close(ctx)
	m, err := r.Instantiate(ctx, counted)
	require.NoError(t, err)
	fuel := m.ExportedGlobal(meter.Fuel).(api.MutableGlobal)
	fuel.Set(10)
	_, err = m.ExportedFunction("f").Call(ctx, 7)
	require.NoError(t, err)
	require.EqualValues(t, 3, fuel.Get())
	_, err = m.ExportedFunction("f").Call(ctx, 3)
	require.NoError(t, err, "the last drop may be used")
	_, err = m.ExportedFunction("f").Call(ctx, 1)
	require.ErrorContains(t, err, "unreachable")
	require.Negative(t, int64(fuel.Get()))
}

func TestGlobalsKeepTheirPlaces(t *testing.T) {
	counted, _, err := meter.Add(nil, []byte(withGlobal))
	require.NoError(t, err)
	ctx := context.Background()
	r := wazero.NewRuntime(ctx)
	defer r.Close(ctx)
	// a module e that exports a constant i32 g of 1
	_, err = r.InstantiateWithConfig(ctx, []byte(magic+"\x06\x06\x01\x7f\x00\x41\x01\x0b\x07\x05\x01\x01g\x03\x00"), wazero.NewModuleConfig().WithName("e"))
	require.NoError(t, err)
	m, err := r.Instantiate(ctx, counted)
	require.NoError(t, err)
	got, err := m.ExportedFunction("f").Call(ctx)
	require.NoError(t, err)
	require.EqualValues(t, []uint64{42}, got)
}

// Of the five pieces of data, the first three become one. The fourth is far away, and the fifth has an address of more than 31 bits.
func TestDataIsJoined(t *testing.T) {
	piece := func(at, text string) string { return "\x00\x41" + at + "\x0b" + string(rune(len(text))) + text }
	data := piece("\x08", "ab") + piece("\x0a", "c") + piece("\xc8\x00", "d") + piece("\x80\x80\x04", "e") + piece("\x80\x80\x80\x80\x78", "f")
	module := func(pieces, data string) string {
		return magic + "\x05\x03\x01\x00\x02" + "\x0b" + string(rune(len(data)+1)) + pieces + data
	}
	counted, _, err := meter.Add(nil, []byte(module("\x05", data)))
	require.NoError(t, err)
	require.Contains(t, string(counted), "\x03\x00\x41\x08\x0b\x41abc"+strings.Repeat("\x00", 61)+"d\x00\x41\x80\x80\x04\x0b\x01e\x00\x41\x80\x80\x80\x80\x78\x0b\x01f")

	// Nothing that came earlier is overwritten with zeros.
	for _, data := range [][]string{{piece("\x08", "ab"), piece("\x09", "c")}, {piece("\x08", "a"), piece("\x01", "b"), piece("\x10", "c")}} {
		all := strings.Join(data, "")
		counted, _, err := meter.Add(nil, []byte(module(string(rune(len(data))), all)))
		require.NoError(t, err)
		require.Contains(t, string(counted), all)
	}
}

func TestWhatIsNoModuleIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"":                                 "not a WebAssembly module",
		"\x00asm\x02\x00\x00\x00":          "not a WebAssembly module of version 1",
		magic + "\x0a":                     "at byte 9: the module is truncated",
		magic + "\x0a\x7f":                 "is truncated",
		magic + "\x2a\x00":                 "section 42 is unknown",
		magic + "\x0a\x04\x01\x02\x00\xff": "at byte 14: instruction 0xff is unknown",
		magic + "\x0a\x80\x80\x80\x80\x80": "a number is too large",
	} {
		_, _, err := meter.Add(nil, []byte(text))
		require.ErrorContains(t, err, want, "%q", text)
	}
}

// FuzzAdd has every module that compiles compile with its loops counted.
func FuzzAdd(f *testing.F) {
	f.Add([]byte(count))
	f.Add([]byte(withGlobal))
	f.Fuzz(func(t *testing.T, module []byte) {
		counted, _, err := meter.Add(nil, module)
		ctx := context.Background()
		r := wazero.NewRuntimeWithConfig(ctx, wazero.NewRuntimeConfigInterpreter().WithMemoryLimitPages(16))
		defer r.Close(ctx)
		if _, bad := r.CompileModule(ctx, module); bad != nil {
			return
		}
		require.NoError(t, err, "%q", module)
		_, err = r.CompileModule(ctx, counted)
		require.NoError(t, err, "%q", module)
	})
}

// jumping exports a function f(place i32, steps i32) with jumps as Go's compiler makes them. Each of its places adds to a sum, and then jumps to where to has
// it, or goes on to the next, and from the last to the end. After so many steps the sum is returned. Where to jump to may
// come from another variable. Before the code come custom sections, and at place 0 a constant.
func jumping(to []byte, indirect bool, sections string, constant []byte) []byte {
	n := len(to)
	code := []byte{1, 2, 0x7f, 0x02, 0x40, 0x03, 0x40} // variables for the sum, and a place; block, loop
	code = append(code, bytes.Repeat([]byte{0x02, 0x40}, n)...)
	code = append(code, 0x20, 0, 0x0e, byte(n-1)) // br_table
	for k := range to {
		code = append(code, byte(k))
	}
	for k, next := range to {
		out := binary.AppendUvarint(nil, uint64(n-k)) // of all blocks, or to the loop from within one more
		code = append(code, 0x0b)
		if k == 0 {
			code = append(code, constant...)
		}
		code = append(append(code, 0x20, 1, 0x41, 1, 0x6b, 0x22, 1, 0x45, 0x0d), out...)  // if --steps == 0 { break }
		code = append(code, 0x20, 2, 0x41, 31, 0x6c, 0x41, byte(k+1)&0x7f, 0x6a, 0x21, 2) // sum = 31*sum + k + 1
		if k < n-1 || int(next) != k+1 {
			code = append(code, 0x20, 2, 0x41, 4, 0x71, 0x04, 0x40, 0x41, next) // if sum&4 != 0 { goto next }
			if indirect {
				code = append(code, 0x21, 3, 0x20, 3) // by way of a variable
			}
			code = append(append(append(code, 0x21, 0, 0x0c), out...), 0x0b)
		}
	}
	code = append(code, 0x0b, 0x0b, 0x20, 2, 0x0b)
	section := func(id byte, body ...byte) string {
		return string(id) + string(binary.AppendUvarint(nil, uint64(len(body)))) + string(body)
	}
	size := binary.AppendUvarint([]byte{1}, uint64(len(code)))
	return []byte(magic + sections + section(1, 1, 0x60, 2, 0x7f, 0x7f, 1, 0x7f) + section(3, 1, 0) + section(7, 1, 1, 'f', 0, 0) +
		section(10, append(size, code...)...))
}

// Whichever way its jumps go, a function returns what it did, and only ways back take fuel.
func TestJumpsLeadWhereTheyLed(t *testing.T) {
	const places, steps = 12, 100
	// A module of Go's can be entered at place 0, and where a call returns to, and before that: here 5, of function 4096+1.
	const ofGo, returnTo5 = "\x00\x0b\x0ago:buildid", "\x42\x85\x80\x84\x80\x01\x1a"
	random := rand.New(rand.NewPCG(1, 2))
	for round := range 100 {
		forward, indirect, to := round%10 == 0, round%10 == 1, make([]byte, places)
		for k := range to {
			to[k] = byte(random.IntN(places + 2)) // what is behind the table's end leads to the last place
			if forward {
				to[k] = byte(k + 1 + random.IntN(places))
			}
		}
		if forward {
			to[places-1] = places // the end
		}
		for begin := range uint64(places) {
			want, left := play(t, jumping(to, indirect, "", nil), begin, steps)
			require.EqualValues(t, -1, left)
			counted, _, err := meter.Add(nil, jumping(to, indirect, "", nil))
			require.NoError(t, err)
			got, left := play(t, counted, begin, steps)
			require.Equal(t, want, got, "from place %d with %v", begin, to)
			require.Equal(t, forward, left == steps)
			if begin == 0 || begin == 4 || begin == 5 {
				counted, _, err = meter.Add(nil, jumping(to, false, ofGo, []byte(returnTo5)))
				require.NoError(t, err)
				got, _ = play(t, counted, begin, steps)
				require.Equal(t, want, got, "from place %d with %v, in Go", begin, to)
			}
		}
	}
}

// Negative numbers of places are behind the end of every table.
func TestNegativePlacesAreTheLast(t *testing.T) {
	module := jumping(bytes.Repeat([]byte{0x7e}, 128), false, "", nil)
	want, _ := play(t, module, 0, 100)
	counted, _, err := meter.Add(nil, module)
	require.NoError(t, err)
	got, _ := play(t, counted, 0, 100)
	require.Equal(t, want, got)
}

// play calls f, and returns what it does, and how much fuel is left; -1 if the module takes none.
func play(t *testing.T, module []byte, place, steps uint64) (sum, left int64) {
	ctx := context.Background()
	r := wazero.NewRuntimeWithConfig(ctx, wazero.NewRuntimeConfigInterpreter())
	defer r.Close(ctx)
	m, err := r.Instantiate(ctx, module)
	require.NoError(t, err)
	left = -1
	if fuel := m.ExportedGlobal(meter.Fuel); fuel != nil {
		fuel.(api.MutableGlobal).Set(steps)
		defer func() { left = int64(fuel.Get()) }()
	}
	result, err := m.ExportedFunction("f").Call(ctx, place, steps)
	require.NoError(t, err)
	return int64(result[0]), left
}
