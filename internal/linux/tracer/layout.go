//go:build linux && (amd64 || arm64)

package tracer

import (
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// Where address randomization cannot be turned off, as in Docker, the tracer reserves the whole range in which the
// kernel's random base can lie. The kernel then places libraries and other mappings downward from the start of that
// range, at the same addresses in every run. The dynamic loader and the first thread's stack stay random, and so does a
// position-independent program that the kernel has loaded.

// reservedStart lies below every random base. The brk area starts there, and may grow up to relocatedBase.
var reservedStart = addressSpace / 0x80 * 0x54

const (
	// stackRoom is left free below the stack. The kernel's base is at least 128 MiB further down.
	stackRoom = 8 * StackSize

	reservedFlags = unix.MAP_PRIVATE | unix.MAP_ANONYMOUS | unix.MAP_NORESERVE
)

// fixLayout reserves the free addresses between reservedStart and the stack of a process that has not run yet.
func (t *Thread) fixLayout() {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", t.pid))
	t.check("reading the memory map", err)
	free := reservedStart
	for line := range strings.Lines(string(text)) {
		var start, end uint64
		_, err := fmt.Sscanf(line, "%x-%x", &start, &end)
		t.check("reading the memory map", err)
		stack := strings.HasSuffix(line, "[stack]\n")
		if stack {
			start, t.aboveLoader = start-stackRoom, free
		}
		if start > free {
			t.require("mmap", t.Inject(unix.SYS_MMAP, free, start-free, unix.PROT_NONE, reservedFlags|unix.MAP_FIXED))
		}
		if free = max(free, end); stack {
			break
		}
	}
	t.heap.reserved = true
}

// moveBreak changes the real end of the brk area, and reports whether that succeeded.
func (t *Thread) moveBreak(from, to uint64) bool {
	switch {
	case !t.heap.reserved:
		return uint64(t.Inject(unix.SYS_BRK, to)) == to
	case to < from:
		return t.Inject(unix.SYS_MMAP, to, from-to, unix.PROT_NONE, reservedFlags|unix.MAP_FIXED) >= 0
	}
	return to <= relocatedBase && t.Inject(unix.SYS_MPROTECT, from, to-from, pooledProtection) == 0
}
