package memory

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"sync"
)

const (
	liveHeap = "/gc/heap/live:bytes"
	// smallHeap is the live heap size below which no limit is looked up.
	smallHeap = 48 << 20
)

// enforcedLimit looks up the limit, and tells the GC to stay well below it.
var enforcedLimit = sync.OnceValue(func() uint64 {
	limit := Limit()
	if soft := int64(limit / 3 * 2); soft > 0 && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(min(soft, debug.SetMemoryLimit(-1)))
	}
	return limit
})

// Check returns an error if live data takes more than half of the limit. The other half is needed for garbage and for
// copying large slices as they grow. Check is cheap unless it fails.
func Check() error {
	live := metric(liveHeap)
	if live < smallHeap {
		return nil
	}
	limit := enforcedLimit()
	if limit == 0 || live <= limit/2 {
		return nil
	}
	runtime.GC() // the figure may include a run that has ended since
	if live = metric(liveHeap); live <= limit/2 {
		return nil
	}
	return fmt.Errorf("%d MiB of live data, over half of the %d MiB available", live>>20, limit>>20)
}

var frugal struct {
	sync.Mutex
	users, percent int
}

// Frugal makes the GC keep garbage below half of the live heap, until every caller has called undo. It does nothing if
// GOGC is set.
func Frugal() (undo func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	frugal.Lock()
	defer frugal.Unlock()
	if frugal.users++; frugal.users == 1 {
		frugal.percent = debug.SetGCPercent(50)
	}
	return func() {
		frugal.Lock()
		defer frugal.Unlock()
		if frugal.users--; frugal.users == 0 {
			debug.SetGCPercent(frugal.percent)
		}
	}
}
