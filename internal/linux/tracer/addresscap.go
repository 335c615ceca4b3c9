//go:build linux && (amd64 || arm64)

package tracer

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// Guests inherit this process's limits on virtual memory. A guest that is refused memory because of them would fail
// through no bug of its own, so the tracer then watches every allocation. Those extra stops are hidden from its caller.

// addressCap describes the inherited limits on virtual memory, or returns "" if there are none.
func addressCap() (string, error) {
	var description string
	for _, limit := range []struct {
		resource int
		flag     string
	}{{unix.RLIMIT_AS, "-v"}, {unix.RLIMIT_DATA, "-d"}} {
		var value unix.Rlimit
		if err := unix.Getrlimit(limit.resource, &value); err != nil {
			return "", os.NewSyscallError("getrlimit", err)
		}
		if value.Cur == unix.RLIM_INFINITY {
			continue
		}
		if description != "" {
			description += " or "
		}
		description += fmt.Sprintf("%d MiB (ulimit %s %d)", value.Cur>>20, limit.flag, value.Cur>>10)
	}
	return description, nil
}

// allocates reports whether a call can run into the cap. If brk fails, allocators fall back to mmap.
func (tr *Tracer) allocates(call uint64) bool {
	return tr.addressCap != "" && (call == unix.SYS_MMAP || call == unix.SYS_MREMAP || call == unix.SYS_MPROTECT)
}

// checkAllocation fails the process if the cap may be why a call returned ENOMEM.
func (t *Thread) checkAllocation(call uint64, args [6]uint64, result int64) {
	if t.tracer.addressCap == "" || result != -int64(unix.ENOMEM) {
		return
	}
	switch {
	case call == unix.SYS_MMAP && args[1] < addressSpace:
	case call == unix.SYS_MREMAP && args[2] < addressSpace && args[3]&unix.MREMAP_MAYMOVE != 0:
	case call == unix.SYS_MPROTECT && t.Inject(unix.SYS_MSYNC, args[0], args[1], unix.MS_ASYNC) == 0: // all is mapped
	default:
		return
	}
	t.fail(fmt.Errorf("the process reached this machine's memory cap of %s; raise the cap", t.tracer.addressCap))
}
