//go:build linux && (amd64 || arm64)

package tracer

import (
	"fmt"
	"os"
	"slices"

	"golang.org/x/sys/unix"
)

// maxOpenFiles bounds the real files that a process keeps open.
const maxOpenFiles = 16

// openFile is a real descriptor in a process. The guest cannot use it, because the filter stops its calls.
type openFile struct {
	file     *os.File
	writable bool
	fd       uint64
}

// Descriptor returns the process's real descriptor for a file, if it has one.
func (p *Process) Descriptor(f *os.File, writable bool) (fd uint64, ok bool) {
	for _, open := range p.files {
		if open.file == f && open.writable == writable {
			return open.fd, true
		}
	}
	return 0, false
}

// Open gives the process a real descriptor for a file. It stays open until several other files have been opened.
// The result is the negated ETXTBSY if the file is being executed, and so cannot be written.
func (t *Thread) Open(f *os.File, writable bool) int64 {
	if fd, ok := t.Descriptor(f, writable); ok {
		return int64(fd)
	}
	if len(t.files) == maxOpenFiles {
		t.require("close", t.Inject(unix.SYS_CLOSE, t.files[0].fd))
		t.files = slices.Delete(t.files, 0, 1)
	}
	mode := uint64(unix.O_RDONLY)
	if writable {
		mode = unix.O_RDWR
	}
	fd := t.reopen(f, mode)
	if fd >= 0 {
		t.files = append(t.files, openFile{f, writable, uint64(fd)})
	} else if fd != -int64(unix.ETXTBSY) {
		t.require("opening a file to map", fd)
	}
	return fd
}

// reopen opens one of the tracer's files in the process.
func (t *Thread) reopen(f *os.File, mode uint64) int64 {
	name := fmt.Appendf(nil, "/proc/%d/fd/%d\x00", os.Getpid(), f.Fd())
	return t.Inject(unix.SYS_OPENAT, 0, t.tracer.scratch(name), mode)
}

// CloseWritable closes the process's writable descriptor for a file, which would keep the file from being executed.
func (t *Thread) CloseWritable(f *os.File) {
	if fd, ok := t.Descriptor(f, true); ok {
		t.require("close", t.Inject(unix.SYS_CLOSE, fd))
		t.files = slices.DeleteFunc(t.files, func(open openFile) bool { return open.fd == fd })
	}
}

// Map makes an mmap call with the given arguments, but on f in place of the descriptor among them.
func (t *Thread) Map(f *os.File, writable bool, args [6]uint64) int64 {
	fd := t.Open(f, writable)
	if fd < 0 {
		return fd
	}
	args[4] = uint64(fd)
	result := t.Inject(unix.SYS_MMAP, args[:]...)
	if result >= 0 && args[2]&unix.PROT_EXEC != 0 && args[3]&unix.MAP_SHARED == 0 {
		sites := t.sitesOf(f)
		t.trapSites(f, sites, uint64(result), args[5], args[1])
		t.prepareLibrary(sites, uint64(result))
	}
	return result
}
