//go:build unix

package wasi

import (
	"syscall"

	"github.com/tetratelabs/wazero/experimental"

	"raftsim/internal/util/pages"
)

// reserve gives a machine a range of addresses for all of its memory at once, so that nothing is copied when it grows, and the
// system fills in zeros where they are touched.
func reserve(size uint64) experimental.LinearMemory {
	all, err := syscall.Mmap(-1, 0, int(size), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		return &heapMemory{most: size}
	}
	pages.Large(all[:min(dense, len(all))])
	return &mapped{all}
}

type mapped struct{ all []byte }

func (m *mapped) Reallocate(size uint64) []byte {
	if size > uint64(len(m.all)) {
		return nil
	}
	return m.all[:size]
}

func (m *mapped) Free() {
	if m.all != nil {
		_ = syscall.Munmap(m.all)
		m.all = nil
	}
}
