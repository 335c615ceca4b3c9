// This file is compiled into package syscall of an instrumented WASI program.

package syscall

import _ "unsafe" // for go:linkname

//go:wasmimport wasi_snapshot_preview1 raftsim_poll_sync
func raftsimPollSync(fd int32, id uint64) Errno

//go:linkname raftsimAwait runtime.raftsimAwait
func raftsimAwait(nanos int64)

var raftsimLastSync uint64

// raftsimFsync blocks only the calling goroutine. WASI's fd_sync blocks the whole program.
func raftsimFsync(fd int) error {
	const minPollNanos = 250_000
	raftsimLastSync++
	id := raftsimLastSync
	for waited := int64(0); ; {
		if errno := raftsimPollSync(int32(fd), id); errno != EAGAIN {
			return errnoErr(errno)
		}
		interval := max(minPollNanos, waited/4)
		raftsimAwait(interval)
		waited += interval
	}
}
