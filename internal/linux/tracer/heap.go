//go:build linux && (amd64 || arm64)

package tracer

import "golang.org/x/sys/unix"

// Page faults are the largest cost of starting a program, and one huge page replaces 512 of them. Allocators ask for
// less than a huge page at a time, so the tracer serves brk and medium-sized mappings from larger areas. The addresses
// do not depend on whether the system grants huge pages.

const (
	// HugePageSize is the size of a transparent huge page where pages have 4 KiB. Elsewhere it is only an alignment.
	HugePageSize = 2 << 20

	// Private mappings from minPooled to maxPooled bytes come from the pool. Its addresses are never reused, and its
	// size bounds the memory that is resident although the program has not touched it.
	minPooled, maxPooled, poolSize = 64 << 10, 4 << 20, 64 << 20
	pooledFlags, pooledProtection  = unix.MAP_PRIVATE | unix.MAP_ANONYMOUS, unix.PROT_READ | unix.PROT_WRITE

	// smallHeap is the first part of the brk area. It has small pages, which suit short-lived tools. hugeHeap is the
	// next part, which has huge ones, and is bounded for the same reason as the pool.
	smallHeap, hugeHeap = 256 << 10, 64 << 20
)

// heap is the state of an address space's brk area and pool.
type heap struct {
	// start and end delimit the brk area as the program knows it. The real one ends at mapped.
	start, end, mapped uint64
	// next and limit delimit the unused part of the pool. Both are 0 until it is first needed.
	next, limit uint64
	// reserved means that the brk area lies in the range that fixLayout has reserved.
	reserved bool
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
		if h.mapped = reservedStart; !h.reserved {
			h.mapped = uint64(t.Inject(unix.SYS_BRK, 0))
		}
		h.start = roundUp(h.mapped+smallHeap, HugePageSize) - smallHeap
		h.end = h.start
	}
	if end < h.start || end > addressSpace {
		return h.end
	}
	// One spare huge page stays mapped, because allocators often shrink the area just before they grow it again.
	if needed := roundUp(end, HugePageSize); needed > h.mapped || needed+HugePageSize < h.mapped {
		if !t.moveBreak(h.mapped, needed) {
			return h.end
		}
		huge := h.start + smallHeap
		if from, to := max(h.mapped, huge), min(needed, huge+hugeHeap); from < to {
			t.AdviseHugePages(from, to-from)
		}
		if from := max(h.mapped, huge+hugeHeap); from < needed { // some systems use huge pages without being asked
			t.Inject(unix.SYS_MADVISE, from, needed-from, unix.MADV_NOHUGEPAGE)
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

// mapPooled serves an mmap call for anonymous memory from the pool, if it can.
func (t *Thread) mapPooled(args [6]uint64) (result int64, ok bool) {
	h, size := t.heap, roundUp(args[1], pageSize)
	if args[0] != 0 || args[1] < minPooled || args[1] > maxPooled || args[2] != pooledProtection ||
		uint32(args[3]) != pooledFlags || args[5] != 0 {
		return 0, false
	}
	if h.limit == 0 {
		area := t.Inject(unix.SYS_MMAP, 0, poolSize+HugePageSize, pooledProtection, pooledFlags|unix.MAP_NORESERVE)
		if area < 0 {
			return area, true
		}
		h.next = roundUp(uint64(area), HugePageSize)
		h.limit = h.next + poolSize
		t.AdviseHugePages(h.next, poolSize)
	}
	if size > h.limit-h.next {
		return 0, false
	}
	h.next += size
	return int64(h.next - size), true
}
