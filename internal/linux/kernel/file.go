//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"io"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
	"raftsim/internal/linux/tracer"
)

// openFile is an open regular file or directory, or any inode opened with O_PATH.
type openFile struct {
	base
	inode    *vfs.Inode
	position int64
	listing  []string // a directory's names when it was last read from the start
	// closeEvent is the inotify event of closing the file. syncErrors counts the failed syncs that were reported.
	closeEvent uint32
	syncErrors int
	// reads counts the reads that the process could not answer itself.
	reads int
	// capture, if set, receives a copy of each write; see [Host.Capture].
	capture io.WriteCloser
}

// directAlignment is the logical block size, to which O_DIRECT transfers must be aligned.
const directAlignment = 512

func (f *openFile) close() {
	f.endCapture()
	f.host.reportUse(f.inode, f.closeEvent)
	f.host.fail(f.inode.Release())
	f.host.reportIfGone(f.inode)
}

// fileAt returns the open file or directory that an argument refers to. A descriptor opened with O_PATH is not one.
func (t *thread) fileAt(i int, otherwise unix.Errno) *openFile {
	ensure(t.fd(i).flags&unix.O_PATH == 0, unix.EBADF)
	return objectAt[*openFile](t, i, otherwise)
}

func (f *openFile) available() int { return int(max(0, f.inode.Size()-f.position)) }

func (d *description) seekable() bool {
	return d.inode.Is(vfs.TypeRegular) || d.inode.Is(vfs.TypeDir) || d.inode.Is(vfs.TypeDevice)
}

func sysOpenat(t *thread) int64 {
	flags := t.arg(2)
	if flags&unix.O_PATH != 0 {
		flags &= unix.O_PATH | unix.O_CLOEXEC | unix.O_DIRECTORY | unix.O_NOFOLLOW
	}
	ensure(flags&unix.O_TMPFILE != unix.O_TMPFILE, unix.EOPNOTSUPP)
	exclusive := flags&unix.O_CREAT != 0 && flags&unix.O_EXCL != 0
	dir, name := t.pathAt(0)
	if flags&unix.O_CREAT != 0 {
		t.host.checkCapturePath(name)
	}
	if flags&unix.O_CREAT != 0 && strings.HasSuffix(name, "/") {
		must(t.host.fs.ResolveEntry(dir, name))
		return errno(unix.EISDIR)
	}
	at := must(t.host.fs.Resolve(dir, name, flags&unix.O_NOFOLLOW == 0 && !exclusive))
	n := at.Inode
	if n == nil || exclusive {
		ensure(flags&unix.O_CREAT != 0, unix.ENOENT)
		ensure(!at.Slash, unix.EISDIR) // from the target of a symbolic link
		return t.openInode(t.create(at, vfs.TypeRegular|t.permissions(3), ""), flags)
	}
	ensure(flags&unix.O_DIRECTORY == 0 || n.Is(vfs.TypeDir), unix.ENOTDIR)
	if flags&unix.O_PATH != 0 {
		return t.openInode(n, flags)
	}
	ensure(!n.Is(vfs.TypeSymlink), unix.ELOOP)
	if !n.Is(vfs.TypeRegular) && !n.Is(vfs.TypeDir) {
		return t.openSpecial(n, flags)
	}
	ensure(flags&(unix.O_ACCMODE|unix.O_TRUNC|unix.O_CREAT) == 0 || !n.Is(vfs.TypeDir), unix.EISDIR)
	if flags&(unix.O_ACCMODE|unix.O_TRUNC) != 0 {
		if n.Volume == vfs.ReadOnly {
			return status(t.host.fs.Refuse(n.Path()))
		}
		checkAccess(n, unix.W_OK)
		ensure(!t.host.executes(n), unix.ETXTBSY)
	}
	if flags&unix.O_WRONLY == 0 {
		checkAccess(n, unix.R_OK)
	}
	check(n.AdmitOpen(flags&(unix.O_ACCMODE|unix.O_TRUNC) != 0))
	if flags&unix.O_TRUNC != 0 {
		check(t.resize(n, 0))
	}
	if flags&unix.O_ACCMODE != 0 {
		check(n.Own())
	}
	if generate, ok := n.Tag.(generator); ok {
		n = t.host.fs.NewInode(vfs.ReadOnly, n.Mode)
		check(n.Write([]byte(generate(t)), 0))
	}
	return t.openInode(n, flags)
}

func (t *thread) openInode(n *vfs.Inode, flags int) int64 {
	check(t.host.noteShortage(n.Open()))
	f := &openFile{inode: n, syncErrors: n.SyncErrors()}
	if flags&unix.O_PATH == 0 {
		f.closeEvent = unix.IN_CLOSE_NOWRITE
		if flags&unix.O_ACCMODE != 0 {
			f.closeEvent = unix.IN_CLOSE_WRITE
		}
		t.host.reportUse(n, unix.IN_OPEN)
		t.host.startCapture(f, flags, t.job)
	}
	return t.allocate(0, t.host.describeAt(n, f, flags), flags)
}

func (t *thread) openSpecial(n *vfs.Inode, flags int) int64 {
	var o object
	switch tag := n.Tag.(type) {
	case *device:
		o = tag
	case *console: // through /proc/self/fd
		o = tag
	case *pipeEnd:
		o = tag.pipe.open(flags&unix.O_WRONLY == 0, flags&unix.O_ACCMODE != 0)
	default:
		ensure(n.Is(vfs.TypeFIFO), unix.ENXIO)
		return t.openFIFO(n, flags)
	}
	return t.allocate(0, t.host.describeAt(n, o, flags), flags)
}

func sysMemfdCreate(t *thread) int64 {
	flags := unix.O_RDWR | flagIf(t.arg(1)&unix.MFD_CLOEXEC != 0, unix.O_CLOEXEC)
	fd := t.openInode(t.host.fs.NewInode(vfs.Memory, vfs.TypeRegular|0o777), int(flags))
	t.descriptor(int(fd)).allowsExec = true
	return fd
}

func (f *openFile) readAt(n int, at int64) []byte {
	ensure(!f.inode.Is(vfs.TypeDir), unix.EISDIR)
	b := f.host.scratch(int(max(0, min(int64(n), f.inode.Size()-at))))
	return b[:must(f.inode.ReadForProgram(b, at))]
}

// checkAlignment enforces the rules of O_DIRECT.
func checkAlignment(v buffers, at int64, flags int) {
	if flags&unix.O_DIRECT == 0 || v.size() == 0 {
		return
	}
	for _, part := range v {
		ensure((part.base|part.size|uint64(at))%directAlignment == 0 || part.size == 0, unix.EINVAL)
	}
}

// readFile advances *at past the data.
func (t *thread) readFile(f *openFile, v buffers, at *int64, flags int) int64 {
	data := f.readAt(v.size(), *at)
	if len(data) > 0 {
		checkAlignment(v, *at, flags)
		ensure(v.transfer(0, data, t.tracee.Write), unix.EFAULT)
		t.host.reportUse(f.inode, unix.IN_ACCESS)
	}
	*at += int64(len(data))
	return int64(len(data))
}

// writeBuffers is like writeFile, for data in guest memory.
func (t *thread) writeBuffers(f *openFile, v buffers, at *int64, flags int) int64 {
	checkAlignment(v, f.writeOffset(*at, flags), flags)
	data := t.host.scratch(v.size())
	ensure(v.transfer(0, data, t.tracee.Read), unix.EFAULT)
	return t.writeFile(f, data, at, flags)
}

func (f *openFile) writeOffset(at int64, flags int) int64 {
	if flags&unix.O_APPEND != 0 {
		return f.inode.Size()
	}
	return at
}

// writeFile advances *at past the data. The count is short at the limit on file sizes, and when the disk fills up.
func (t *thread) writeFile(f *openFile, data []byte, at *int64, flags int) int64 {
	if len(data) == 0 {
		return 0
	}
	h, start := t.host, f.writeOffset(*at, flags)
	t.checkFileSize(uint64(start) + 1)
	data = data[:min(uint64(len(data)), t.limits[unix.RLIMIT_FSIZE].Cur-uint64(start))]
	data = data[:must(f.inode.WriteSome(data, start))]
	*at = start + int64(len(data))
	h.observe(data)
	f.captureWrite(data)
	h.checkFileMemory()
	h.reportUse(f.inode, unix.IN_MODIFY)
	return int64(len(data))
}

// finishWrite returns the count of a write that ended at an offset, after the sync that the flags may ask for. If that
// sync fails, the data stays in the file, but Linux advances no offset: rewind restores them.
func (t *thread) finishWrite(f *openFile, count, end int64, flags int, rewind func()) int64 {
	if flags&unix.O_DSYNC == 0 || count == 0 {
		return count
	}
	return t.syncFile(f, end-count, end, func(status int64) int64 {
		if status == 0 {
			return count
		}
		if f.position == end { // otherwise another thread has used the offset since
			rewind()
		}
		return status
	})
}

// checkFileSize enforces RLIMIT_FSIZE.
func (t *thread) checkFileSize(size uint64) {
	if size > t.limits[unix.RLIMIT_FSIZE].Cur {
		t.signal(t, t.siginfo(int(unix.SIGXFSZ), codeUser))
		panic(abort(unix.EFBIG))
	}
}

func (t *thread) resize(n *vfs.Inode, size int64) error {
	if size > n.Size() {
		t.checkFileSize(uint64(size))
	}
	err := n.Truncate(size)
	if err == nil {
		t.host.reportUse(n, unix.IN_MODIFY)
	}
	return err
}

func (h *Host) checkFileMemory() {
	if limit := h.machine.options.MemoryLimit; h.fs.Used() > limit {
		h.fail(fmt.Errorf("the host's files and their write history exceeded the memory limit of %d MiB", limit>>20))
	}
}

// origin returns the offset that SEEK_SET, SEEK_CUR or SEEK_END refers to.
func (f *openFile) origin(whence int) int64 {
	ensure(uint(whence) <= io.SeekEnd, unix.EINVAL)
	return [...]int64{io.SeekCurrent: f.position, io.SeekEnd: f.inode.Size()}[whence]
}

func sysLseek(t *thread) int64 {
	if t.fd(0).inode.Is(vfs.TypeDevice) {
		return 0
	}
	f, to := t.fileAt(0, unix.ESPIPE), int64(t.args[1])
	switch whence := t.arg(2); whence {
	case unix.SEEK_DATA, unix.SEEK_HOLE:
		if ensure(uint64(to) < uint64(f.inode.Size()), unix.ENXIO); whence == unix.SEEK_HOLE {
			to = f.inode.Size()
		}
	default:
		to += f.origin(whence)
	}
	ensure(to >= 0, unix.EINVAL)
	f.position = to
	return to
}

func sysFtruncate(t *thread) int64 {
	d := t.fd(0)
	ensure(d.writable() && d.inode.Is(vfs.TypeRegular), unix.EINVAL)
	return status(t.resize(d.inode, t.offset(1)))
}

func sysTruncate(t *thread) int64 {
	n := t.inodeAt(0, 0)
	ensure(!n.Is(vfs.TypeDir), unix.EISDIR)
	ensure(n.Is(vfs.TypeRegular), unix.EINVAL)
	checkAccess(n, unix.W_OK)
	ensure(!t.host.executes(n), unix.ETXTBSY)
	return status(t.resize(n, t.offset(2)))
}

func sysFallocate(t *thread) int64 {
	n, end := objectAt[*openFile](t, 0, unix.ESPIPE).inode, t.offset(2)+t.offset(3)
	ensure(t.fd(0).writable(), unix.EBADF)
	ensure(end > t.offset(2), unix.EINVAL)
	ensure(t.arg(1)&^unix.FALLOC_FL_KEEP_SIZE == 0, unix.EOPNOTSUPP)
	return status(n.Fallocate(t.offset(2), end, func(size int64) error {
		if t.arg(1) == unix.FALLOC_FL_KEEP_SIZE {
			return nil
		}
		return t.resize(n, size)
	}))
}

// sysFadvise only checks its arguments, because advice may be ignored.
func sysFadvise(t *thread) int64 {
	ensure(!t.fd(0).inode.Is(vfs.TypeFIFO), unix.ESPIPE)
	ensure(t.offset(2) >= 0 && uint(t.arg(3)) <= unix.FADV_NOREUSE, unix.EINVAL)
	return 0
}

func sysReadahead(t *thread) int64 {
	ensure(t.fd(0).readable(), unix.EBADF)
	ensure(t.fd(0).inode.Is(vfs.TypeRegular), unix.EINVAL)
	return 0
}

func sysGetdents(t *thread) int64 {
	const nameOffset = int(unsafe.Offsetof(unix.Dirent{}.Name))
	f := t.fileAt(0, unix.ENOTDIR)
	ensure(f.inode.Is(vfs.TypeDir), unix.ENOTDIR)
	ensure(f.inode.Links > 0, unix.ENOENT)
	t.host.reportUse(f.inode, unix.IN_ACCESS)
	if f.position == 0 || f.listing == nil {
		check(f.inode.AdmitListing())
		names, err := f.inode.Listing()
		check(t.host.noteShortage(err))
		f.listing = append([]string{".", ".."}, names...)
	}
	var out []byte
	next := f.position
	for ; next < int64(len(f.listing)); next++ {
		name := f.listing[next]
		n, size := f.inode.Child(name), (nameOffset+len(name)+8)&^7
		if n == nil {
			continue
		}
		if len(out)+size > t.arg(2) {
			ensure(len(out) > 0, unix.EINVAL)
			break
		}
		b := tracer.Bytes(&unix.Dirent{Ino: n.Number, Off: next + 1, Reclen: uint16(size), Type: uint8(n.Mode >> 12)})
		copy(b[nameOffset:], name)
		out = append(out, b[:size]...)
	}
	t.write(t.args[1], out)
	f.position = next
	return int64(len(out))
}
