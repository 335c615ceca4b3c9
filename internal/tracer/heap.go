//go:build linux && amd64

package tracer

import "golang.org/x/sys/unix"

// Page faults are the largest cost of starting a program, and one huge page replaces 512 of them. Allocators ask for
// less than a huge page at a time, so the tracer serves brk and medium-sized mappings from larger areas. The addresses
// do not depend on whether the system grants huge pages.

const (
	// HugePageSize is the size of a transparent huge page.
	HugePageSize = 2 << 20

	// Private mappings from minPooled to maxPooled bytes come from the pool. Its addresses are never reused, and its
	// size bounds the memory that is resident although the program has not touched it.
	minPooled, maxPooled, poolSize = 64 << 10, 4 << 20, 64 << 20
	pooledFlags, pooledProtection  = unix.MAP_PRIVATE | unix.MAP_ANONYMOUS, unix.PROT_READ | unix.PROT_WRITE

	// smallHeap is the first part of the brk area. It has small pages, which suit short-lived tools.
	smallHeap = 256 << 10
)

// heap is the state of an address space's brk area and pool.
type heap struct {
	// start and end delimit the brk area as the program knows it. The real one ends at mapped.
	start, end, mapped uint64
	// next and limit delimit the unused part of the pool. Both are 0 until it is first needed.
	next, limit uint64
}

func roundUp(n, unit uint64) uint64 { return (n + unit - 1) &^ (unit - 1) }

// AdviseHugePages asks for huge pages in a range. A refusal only costs speed.
func (t *Thread) AdviseHugePages(address, size uint64) {
	t.Inject(unix.SYS_MADVISE, address, size, unix.MADV_HUGEPAGE)
}

// brk executes that call, which returns the end of the area whether or not it has moved.
func (t *Thread) brk(end uint64) uint64 {
	h := t.heap
	if h.start == 0 {
		h.mapped = uint64(t.Inject(unix.SYS_BRK, 0))
		h.start = roundUp(h.mapped+smallHeap, HugePageSize) - smallHeap
		h.end = h.start
	}
	if end < h.start || end > 1<<47 {
		return h.end
	}
	// One spare huge page stays mapped, because allocators often shrink the area just before they grow it again.
	if needed := roundUp(end, HugePageSize); needed > h.mapped || needed+HugePageSize < h.mapped {
		if uint64(t.Inject(unix.SYS_BRK, needed)) != needed {
			return h.end
		}
		if from := max(h.mapped, h.start+smallHeap); needed > from {
			t.AdviseHugePages(from, needed-from)
		}
		h.mapped = needed
	}
	// Pages that the program gives up must read as zeros when it gets them again.
	if from, to := roundUp(end, pageSize), min(roundUp(h.end, pageSize), h.mapped); from < to {
		if !t.Write(from, make([]byte, to-from)) {
			t.Inject(unix.SYS_MADVISE, from, to-from, unix.MADV_DONTNEED)
		}
	}
	h.end = end
	return end
}

// mapAnonymous executes an mmap call for private memory at an address of the kernel's choice.
func (t *Thread) mapAnonymous(args [6]uint64) int64 {
	h, size := t.heap, roundUp(args[1], pageSize)
	if args[0] != 0 || args[1] < minPooled || args[1] > maxPooled || args[2] != pooledProtection ||
		uint32(args[3]) != pooledFlags || args[5] != 0 {
		return t.Inject(unix.SYS_MMAP, args[:]...)
	}
	if h.limit == 0 {
		area := t.Inject(unix.SYS_MMAP, 0, poolSize+HugePageSize, pooledProtection, pooledFlags|unix.MAP_NORESERVE)
		if area < 0 {
			return area
		}
		h.next = roundUp(uint64(area), HugePageSize)
		h.limit = h.next + poolSize
		t.AdviseHugePages(h.next, poolSize)
	}
	if size > h.limit-h.next {
		return t.Inject(unix.SYS_MMAP, args[:]...)
	}
	h.next += size
	return int64(h.next - size)
}
