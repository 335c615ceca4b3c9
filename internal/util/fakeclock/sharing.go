package fakeclock

import (
	"flag"
	"reflect"
	"runtime"
	"runtime/metrics"
	"strconv"
	"strings"
	"sync"
)

// profiling serializes the use of the runtime's profiles, which belong to the whole process.
var profiling sync.Mutex

// Shares reports whether f shares channels with code outside its own call, which would end the process under [Run]. It
// calls f several times on the real clock. Every call must do the same, so the caller must have made a first one.
//
// Channels that f creates for itself and its own goroutines do not count, and neither do those that already exist.
func Shares(f func()) bool {
	profiling.Lock()
	defer profiling.Unlock()
	defer pauseOthers()()
	// Channels that belong to one call are created again in every call. Pooled ones are not. A pool may lose an item at
	// any time, and under the race detector loses one in four, hence the number of calls.
	const calls = 12
	waits := []string{"sync.(*WaitGroup)", "sync.(*Cond)"}
	if first := channelsCreated(f, 1); first > 0 {
		if channelsCreated(f, calls) != calls*first {
			return true
		}
		waits = append(waits, "runtime.chanrecv", "runtime.selectgo")
	}
	return waitsForOutsider(f, waits)
}

// channelsCreated empties every [sync.Pool], and counts the channels that some calls of f create.
func channelsCreated(f func(), calls int) int64 {
	runtime.GC() // a pool keeps its items for two collections
	before := channelsSoFar()
	func() {
		defer func(rate int) { runtime.MemProfileRate = rate }(runtime.MemProfileRate)
		runtime.MemProfileRate = 1
		for range calls {
			profiled(f)
		}
	}()
	return channelsSoFar() - before
}

func channelsSoFar() (n int64) {
	runtime.GC() // publishes the profile
	for _, r := range records(func(p []runtime.MemProfileRecord) (int, bool) { return runtime.MemProfile(p, true) }) {
		if profiledIn(r.Stack(), "runtime.makechan") {
			n += r.AllocObjects
		}
	}
	return n
}

// waitsForOutsider reports whether f waits in one of some functions although it starts no goroutine. The runtime counts
// the goroutines of the whole process, so one call without a new goroutine is proof, and any other call proves nothing.
func waitsForOutsider(f func(), functions []string) bool {
	const tries = 16
	runtime.SetBlockProfileRate(1)
	defer runtime.SetBlockProfileRate(testBlockRate())
	for range tries {
		waits, started := waitsSoFar(functions), goroutinesSoFar()
		profiled(f)
		alone := goroutinesSoFar() == started
		if waited := waitsSoFar(functions) > waits; alone || !waited {
			return waited
		}
	}
	return false
}

// testBlockRate returns the rate of the block profile that go test has set. The runtime does not reveal its rate.
func testBlockRate() int {
	if file := flag.Lookup("test.blockprofile"); file != nil && file.Value.String() != "" {
		if rate, err := strconv.Atoi(flag.Lookup("test.blockprofilerate").Value.String()); err == nil {
			return rate
		}
	}
	return 0
}

func waitsSoFar(functions []string) (n int64) {
	for _, r := range records(runtime.BlockProfile) {
		if profiledIn(r.Stack(), functions...) {
			n += r.Count
		}
	}
	return n
}

func goroutinesSoFar() uint64 {
	sample := []metrics.Sample{{Name: "/sched/goroutines-created:goroutines"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

func records[R any](read func([]R) (int, bool)) []R {
	var all []R
	for {
		n, ok := read(all)
		if ok {
			return all[:n]
		}
		all = make([]R, n+n/4)
	}
}

// profiled marks the stacks of f in a profile.
//
//go:noinline
func profiled(f func()) { f() }

// profiledIn reports whether a stack leads from [profiled] to a function with one of some prefixes.
func profiledIn(stack []uintptr, prefixes ...string) bool {
	marker, found := reflect.ValueOf(profiled).Pointer(), false
	for _, pc := range stack {
		f := runtime.FuncForPC(pc - 1)
		if f == nil {
			continue
		}
		if f.Entry() == marker {
			return found
		}
		for _, prefix := range prefixes {
			found = found || strings.HasPrefix(f.Name(), prefix)
		}
	}
	return false
}
