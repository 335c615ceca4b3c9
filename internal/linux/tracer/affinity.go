//go:build linux && (amd64 || arm64)

package tracer

import (
	"os"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A tracer and its processes take turns, which is much cheaper on one CPU than across two. Processes inherit the
// affinity of the tracer's thread.

type pinning struct {
	cpu, tracers int
	previous     unix.CPUSet
}

var (
	pinMutex sync.Mutex
	pinned   = map[int]*pinning{} // by thread ID
)

// pin binds the calling thread to the CPU with the fewest tracers, preferring its current CPU. A refusal only costs
// speed.
func pin() {
	pinMutex.Lock()
	defer pinMutex.Unlock()
	if p := pinned[unix.Gettid()]; p != nil {
		p.tracers++
		return
	}
	var current uint32
	p := &pinning{tracers: 1}
	_, _, e := unix.RawSyscall(unix.SYS_GETCPU, uintptr(unsafe.Pointer(&current)), 0, 0)
	if e != 0 || unix.SchedGetaffinity(0, &p.previous) != nil {
		return
	}
	load := map[int]int{}
	// determinism: counts do not depend on the order
	for _, other := range pinned {
		load[other.cpu]++
	}
	p.cpu = int(current)
	for cpu := range 64 * len(p.previous) {
		if p.previous.IsSet(cpu) && load[cpu] < load[p.cpu] {
			p.cpu = cpu
		}
	}
	var set unix.CPUSet
	set.Set(p.cpu)
	if unix.SchedSetaffinity(0, &set) == nil {
		pinned[unix.Gettid()] = p
	}
}

func unpin() error {
	pinMutex.Lock()
	defer pinMutex.Unlock()
	p := pinned[unix.Gettid()]
	if p == nil {
		return nil
	}
	if p.tracers--; p.tracers > 0 {
		return nil
	}
	delete(pinned, unix.Gettid())
	return os.NewSyscallError("sched_setaffinity", unix.SchedSetaffinity(0, &p.previous))
}
