// Package goprobe instruments Go source with probes that report each statement and the outcome of each condition.
// Coverage counters would give neither their order nor the call stack.
package goprobe

import (
	"fmt"
	"reflect"
	"runtime"
	"sync"
	"sync/atomic"
)

// Word is one report of a probe: an [Op] and the ID of a [Site].
type Word uint32

// Op says what happened at a site.
type Op uint8

const (
	// Reached precedes a statement, a condition or the body of a function.
	Reached Op = iota
	// Held follows a condition that was true.
	Held
	// Returned and Unwound end a function, the latter by a panic. Their site is the function's entry.
	Returned
	Unwound
)

const (
	idBits = 30
	idMask = 1<<idBits - 1
)

// Op returns the word's operation.
func (w Word) Op() Op { return Op(w >> idBits) }

// ID returns the ID of the word's site.
func (w Word) ID() uint32 { return uint32(w) & idMask }

// Listener receives the words of all goroutines, one at a time.
type Listener struct {
	Report func(Word)
	// Panics enables [Unwound], which makes each return slow.
	Panics atomic.Bool

	mu sync.Mutex
}

var listener atomic.Pointer[Listener]

// Listen replaces the listener of the process. nil turns the probes off.
func Listen(l *Listener) { listener.Store(l) }

func report(op Op, id uint32) {
	if l := listener.Load(); l != nil {
		l.mu.Lock()
		l.Report(Word(op)<<idBits | Word(id))
		l.mu.Unlock()
	}
}

// At is the probe before a site. It returns id.
func At(id uint32) uint32 {
	report(Reached, id)
	return id
}

// Is is the probe after a condition. It returns value.
func Is(id uint32, value bool) bool {
	if value {
		report(Held, id)
	}
	return value
}

// Leave is the probe that each function defers.
func Leave(id uint32) {
	if l := listener.Load(); l != nil && l.Panics.Load() {
		// The compiler's wrapper of the deferred call may come first.
		var callers [2]uintptr
		for _, pc := range callers[:runtime.Callers(2, callers[:])] {
			if runtime.FuncForPC(pc-1).Name() == "runtime.gopanic" {
				report(Unwound, id)
				return
			}
		}
	}
	report(Returned, id)
}

// Declarations returns the file that each instrumented package needs. It links to the probes by name, because other
// modules cannot import an internal package.
func Declarations(packageName string) []byte {
	const linkname = "//go:linkname"
	return fmt.Appendf(nil, `package %[1]s

import _ "unsafe"

%[3]s _raftsimAt %[2]s.At
func _raftsimAt(uint32) uint32

%[3]s _raftsimIs %[2]s.Is
func _raftsimIs(uint32, bool) bool

%[3]s _raftsimLeave %[2]s.Leave
func _raftsimLeave(uint32)
`, packageName, reflect.TypeFor[Word]().PkgPath(), linkname)
}
