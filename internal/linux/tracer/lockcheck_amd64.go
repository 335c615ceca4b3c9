//go:build linux

package tracer

import (
	"cmp"
	"debug/gosym"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/arch/x86/x86asm"
)

// This file verifies that the search for Go's mutexes fits the release that has built a program. The search depends on
// unexported names and on the compiler's output, and finds nothing if those change.

// Every inlined copy of Mutex.Lock or Mutex.Unlock ends with a call of one of these methods.
const lockSlowName, unlockSlowName = "lockSlow", "unlockSlow"

// minFoundPercent is the share of those calls whose fast paths must be found. The compiler moves a few out of reach.
const minFoundPercent = 90

var errUnknownRuntime = errors.New("its Go runtime is not recognized")

// isMutexMethod reports whether a function is a method of Mutex, which Go 1.24 has moved to an internal package.
func isMutexMethod(function, method string) bool {
	name, ok := strings.CutPrefix(strings.TrimPrefix(function, "internal/"), "sync.(*Mutex).")
	return ok && name == method
}

func inPackageSync(f gosym.Func) bool {
	return strings.HasPrefix(strings.TrimPrefix(f.Name, "internal/"), "sync.")
}

// checkFastPaths compares the fast paths that the search finds with the calls of their slow paths. It covers the
// libraries too, because a program's own locks may be too few to tell a rare miss from a change of the compiler.
func (g goCode) checkFastPaths(start uint64, text []byte) error {
	if !slices.ContainsFunc(g.table.Funcs, inPackageSync) {
		return nil
	}
	return cmp.Or(g.checkMethod(lockSlowName, swapsLockWord, start, text),
		g.checkMethod(unlockSlowName, addsToLockWord, start, text))
}

func (g goCode) checkMethod(slowPath string, isAtomic func(x86asm.Inst) bool, start uint64, text []byte) error {
	i := slices.IndexFunc(g.table.Funcs, func(f gosym.Func) bool { return isMutexMethod(f.Name, slowPath) })
	if i < 0 {
		return errUnknownRuntime
	}
	var found, inlined int
	var last *gosym.Func
	for _, call := range findCalls(g.table.Funcs[i].Entry+g.shift, start, text) {
		f := g.table.PCToFunc(call - g.shift)
		if f == nil || inPackageSync(*f) { // the calls of those functions are found by their names
			continue
		}
		inlined++
		if f != last {
			found += len(g.fastPaths(f, isAtomic, call))
		}
		last = f
	}
	if 100*found < minFoundPercent*inlined {
		return fmt.Errorf("only %d of %d calls of %s have a recognized fast path", found, inlined, slowPath)
	}
	return nil
}

// findCalls returns the addresses of the direct calls of a function. Decoding a large program takes too long.
func findCalls(callee, start uint64, text []byte) (calls []uint64) {
	const opcode, size = 0xe8, 5
	for i := 0; i+size <= len(text); i++ {
		if text[i] != opcode {
			continue
		}
		address, distance := start+uint64(i), int32(binary.LittleEndian.Uint32(text[i+1:]))
		if address+size+uint64(distance) == callee {
			calls = append(calls, address)
		}
	}
	return calls
}
