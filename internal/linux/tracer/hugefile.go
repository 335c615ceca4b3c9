//go:build linux && (amd64 || arm64)

package tracer

import (
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A large program spends much of its start on page faults in its own file. From its second start on, it runs from a
// copy in huge pages, which all processes share. Only programs at a fixed address qualify: their pages line up with the
// copy's, and their addresses are the same with and without it.

// maxCopies bounds the total size of the copies, which are kept until raftsim exits.
const maxCopies = 256 << 20

var copies = struct {
	sync.Mutex
	files  map[fileVersion]*os.File
	starts map[fileVersion]int
	size   int64
}{files: map[fileVersion]*os.File{}, starts: map[fileVersion]int{}}

// hugeCopy returns the copy of a program, or the program itself.
func hugeCopy(file *os.File, image *elf.File) *os.File {
	version, lasting, err := versionOf(file)
	if err != nil || !lasting || image.Type != elf.ET_EXEC || version.size < 2*HugePageSize {
		return file
	}
	copies.Lock()
	defer copies.Unlock()
	if copies.starts[version]++; copies.starts[version] == 2 && copies.size+version.size <= maxCopies && isPlain(file) {
		if copied, err := copyToHugePages(file, version.size); err == nil { // a failure only costs speed
			copies.files[version] = copied
			copies.size += version.size
		}
	}
	if copied := copies.files[version]; copied != nil {
		return copied
	}
	return file
}

// isPlain reports whether a file may be executed and grants no privileges, so that a copy starts in the same way.
func isPlain(file *os.File) bool {
	info, err := file.Stat()
	if err != nil || info.Mode()&(os.ModeSetuid|os.ModeSetgid) != 0 {
		return false
	}
	_, err = unix.Fgetxattr(int(file.Fd()), "security.capability", nil)
	return err != nil && unix.Access(fmt.Sprint("/proc/self/fd/", file.Fd()), unix.X_OK) == nil
}

func copyToHugePages(file *os.File, size int64) (_ *os.File, err error) {
	fd, err := unix.MemfdCreate(filepath.Base(file.Name()), unix.MFD_CLOEXEC)
	if err != nil {
		return nil, err
	}
	copied := os.NewFile(uintptr(fd), file.Name())
	defer func() {
		if err != nil {
			err = errors.Join(err, copied.Close())
		}
	}()
	padded := roundUp(uint64(size), HugePageSize)
	if err := copied.Truncate(int64(padded)); err != nil {
		return nil, err
	}
	if _, err := io.CopyN(copied, io.NewSectionReader(file, 0, size), size); err != nil {
		return nil, err
	}
	return copied, collapse(fd, padded)
}

// collapse moves a file in memory to huge pages, as Linux can since 6.1. It fails if the file may not be executed.
func collapse(fd int, size uint64) (err error) {
	area, err := unix.Mmap(-1, 0, int(size+HugePageSize), unix.PROT_NONE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unix.Munmap(area)) }()
	start := uint64(uintptr(unsafe.Pointer(&area[0])))
	aligned := area[roundUp(start, HugePageSize)-start:][:size]
	const protection, flags = unix.PROT_READ | unix.PROT_EXEC, unix.MAP_SHARED | unix.MAP_FIXED
	if _, err := unix.MmapPtr(fd, 0, unsafe.Pointer(&aligned[0]), uintptr(size), protection, flags); err != nil {
		return err
	}
	var status unix.Stat_t
	if err := unix.Fstat(fd, &status); err != nil || status.Mode&unix.S_IXUSR == 0 {
		return errors.Join(err, unix.EACCES)
	}
	return unix.Madvise(aligned, unix.MADV_COLLAPSE)
}
