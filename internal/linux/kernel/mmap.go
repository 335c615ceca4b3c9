//go:build linux && (amd64 || arm64)

package kernel

import (
	"bytes"
	"math"
	"os"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
	"raftsim/internal/linux/tracer"
)

// addressSpace tracks shared mappings, for msync and for futexes between processes. munmap does not stop, so an entry
// stays until another mapping of a file replaces it. A stale entry costs at most a needless sync.
type addressSpace struct{ shared []mapping }

type mapping struct {
	start, end, offset uint64
	inode              *vfs.Inode
}

func wholePages(size uint64) uint64 { return (size + pageSize - 1) &^ (pageSize - 1) }

// overlapping returns the parts of shared mappings that lie in a range.
func (a *addressSpace) overlapping(start, size uint64) (parts []mapping) {
	for _, m := range a.shared {
		if from, to := max(m.start, start), min(m.end, start+size); from < to {
			parts = append(parts, mapping{from, to, m.offset + from - m.start, m.inode})
		}
	}
	return parts
}

// replace records a new mapping. n is nil for a private one.
func (a *addressSpace) replace(start, size, offset uint64, n *vfs.Inode) {
	end := start + wholePages(size)
	a.shared = append(a.overlapping(0, start), a.overlapping(end, math.MaxInt64)...)
	if n != nil {
		a.shared = append(a.shared, mapping{start, end, offset, n})
	}
}

func newMemoryFile() (*os.File, error) {
	fd, err := unix.MemfdCreate("raftsim", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	return os.NewFile(uintptr(fd), "mapped file"), nil
}

// Filling a mapping in one call costs about half as much as its page faults. That pays for the small steps by which a
// runtime commits reserved memory, and for the data of a library, most of which relocation writes to.
const maxCommit, maxLibraryData = 64 << 10, 16 << 20

func sysMmap(t *thread) (result int64) {
	var n *vfs.Inode
	shared, writable := t.args[3]&unix.MAP_SHARED != 0, t.args[2]&unix.PROT_WRITE != 0
	if t.args[3]&unix.MAP_ANONYMOUS != 0 || t.fd(4).inode.Is(vfs.TypeDevice) {
		huge := !shared && writable && t.args[1] >= tracer.HugePageSize // such as a part of Go's or Java's heap
		t.args[3] |= unix.MAP_ANONYMOUS
		if !shared && writable && t.args[1] <= maxCommit {
			t.args[3] |= unix.MAP_POPULATE
		}
		n = t.host.fs.NewInode(vfs.Memory, vfs.TypeRegular) // identifies the memory in futex keys
		if result = t.tracee.Inject(unix.SYS_MMAP, t.args[:]...); result >= 0 && huge {
			t.tracee.AdviseHugePages(uint64(result), t.args[1])
		}
	} else {
		d := t.fd(4)
		n = d.inode
		ensure(n.Is(vfs.TypeRegular), unix.ENODEV)
		ensure(d.readable(), unix.EACCES)
		file, err := n.Backing(newMemoryFile)
		t.host.fail(err)
		check(err)
		if !shared && writable && n.Real() && t.args[1] <= maxLibraryData {
			t.args[3] |= unix.MAP_POPULATE
		}
		if result = t.tracee.Map(file, shared && d.writable(), t.args); result == errno(unix.ETXTBSY) {
			return t.unsupported(unix.ETXTBSY, "a shared mapping of a running program through a writable descriptor")
		}
	}
	if result < 0 {
		return result
	}
	if !shared {
		n = nil
	} else if writable {
		n.Share()
	}
	t.memory.replace(uint64(result), t.args[1], t.args[5], n)
	return result
}

// sysMprotect sees only calls that grant write access.
func sysMprotect(t *thread) int64 {
	for _, m := range t.memory.overlapping(t.args[0], t.args[1]) {
		m.inode.Share()
	}
	return unchanged
}

func sysMremap(t *thread) int64 {
	old := t.memory.overlapping(t.args[0], 1)
	if len(old) == 0 {
		return unchanged
	}
	result := t.tracee.Inject(unix.SYS_MREMAP, t.args[:]...)
	if result >= 0 {
		t.memory.replace(t.args[0], t.args[1], 0, nil)
		t.memory.replace(uint64(result), t.args[2], old[0].offset, old[0].inode)
	}
	return result
}

// sysMincore reports every mapped page as resident.
func sysMincore(t *thread) int64 {
	result := t.tracee.Inject(unix.SYS_MINCORE, t.args[:]...)
	if result == 0 {
		t.write(t.args[2], bytes.Repeat([]byte{1}, int(wholePages(t.args[1])/pageSize)))
	}
	return result
}
