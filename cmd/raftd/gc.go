package main

import (
	"os"
	"runtime/debug"
)

// tuneGC lowers the heap's growth between GC cycles to a quarter, unless the environment tunes the GC. A large heap is
// mostly values, which the GC need not scan.
//
// The caller must keep the result alive. It is never touched, and so takes no memory, but it counts as live. The GC of
// a small store thus runs every few dozen MiB instead of every few, and delays fewer writes.
func tuneGC() (floor []byte) {
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return make([]byte, 32<<20)
	}
	debug.SetGCPercent(25)
	return make([]byte, 160<<20)
}
