// Package pages has the system fill in memory faster.
package pages

import "syscall"

// Large has memory that is still untouched be filled in 2 MiB at a time. To fill in a small page can take longer than to write all of it, above all on
// virtual machines.
func Large(memory []byte) { _ = syscall.Madvise(memory, syscall.MADV_HUGEPAGE) }
