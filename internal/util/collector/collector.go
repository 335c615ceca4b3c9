// Package collector tunes the GC for many short simulations.
package collector

import (
	"os"
	"runtime/debug"

	"raftsim/internal/util/pages"
)

// A run's live heap is small, so the default GC pace costs 10% to 30% of the CPU time. largeHeap is a soft memory
// limit.
const (
	collectAt = 200
	largeHeap = 2 << 30
)

// ballast sets a minimum heap size, which Go has no setting for. It is never touched, so it uses no physical memory.
// It delays each GC cycle until about 100 MB are allocated.
var ballast []byte

// Seldom makes the GC run less often, unless GOGC or GOMEMLIMIT is set. undo restores the previous settings.
func Seldom() (undo func()) {
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return func() {}
	}
	percent, limit := debug.SetGCPercent(-1), debug.SetMemoryLimit(largeHeap)
	if ballast == nil {
		ballast = make([]byte, 32<<20)
	}
	// The first GC cycle frees this block, and later allocations reuse its huge pages.
	pages.Large(make([]byte, 128<<20))
	debug.SetGCPercent(collectAt)
	return func() {
		debug.SetGCPercent(percent)
		debug.SetMemoryLimit(limit)
	}
}
