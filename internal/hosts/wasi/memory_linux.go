package wasi

import "syscall"

// zero makes memory zeros, and gives it back until it is used again.
func zero(memory []byte) {
	if syscall.Madvise(memory, syscall.MADV_DONTNEED) != nil {
		clear(memory)
	}
}
