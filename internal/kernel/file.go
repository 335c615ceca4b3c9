//go:build linux && amd64

package kernel

import (
	"fmt"
	"io"
	"unsafe"

	"golang.org/x/sys/unix"

	"raftsim/internal/kernel/vfs"
	"raftsim/internal/tracer"
)

// openFile is an open regular file or directory, or any inode opened with O_PATH.
type openFile struct {
	base
	inode    *vfs.Inode
	position int64
	listing  []string // a directory's names when it was last read from the start
}

func (f *openFile) close()         { f.host.fail(f.inode.Release()) }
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
	at := t.locate(0, flags&unix.O_NOFOLLOW == 0 && !exclusive)
	n := at.Inode
	if n == nil || exclusive {
		ensure(flags&unix.O_CREAT != 0, unix.ENOENT)
		return t.openInode(must(t.host.fs.Create(at, vfs.TypeRegular|t.permissions(3), "")), flags)
	}
	ensure(flags&unix.O_DIRECTORY == 0 || n.Is(vfs.TypeDir), unix.ENOTDIR)
	if flags&unix.O_PATH != 0 {
		return t.openInode(n, flags)
	}
	ensure(!n.Is(vfs.TypeSymlink), unix.ELOOP)
	if !n.Is(vfs.TypeRegular) && !n.Is(vfs.TypeDir) {
		return t.openSpecial(n, flags)
	}
	if flags&(unix.O_ACCMODE|unix.O_TRUNC) != 0 {
		ensure(!n.Is(vfs.TypeDir), unix.EISDIR)
		checkAccess(n, unix.W_OK)
	}
	if flags&unix.O_WRONLY == 0 {
		checkAccess(n, unix.R_OK)
	}
	if flags&unix.O_TRUNC != 0 {
		check(n.Truncate(0))
	}
	if generate, ok := n.Tag.(generator); ok {
		n = t.host.fs.NewInode(vfs.ReadOnly, n.Mode)
		check(n.Write([]byte(generate(t)), 0))
	}
	return t.openInode(n, flags)
}

func (t *thread) openInode(n *vfs.Inode, flags int) int64 {
	check(t.host.noteShortage(n.Open()))
	return t.allocate(0, t.host.describeAt(n, &openFile{inode: n}, flags), flags)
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

func sysCreat(t *thread) int64 {
	t.args = [6]uint64{atCWD, t.args[0], unix.O_CREAT | unix.O_WRONLY | unix.O_TRUNC, t.args[1]}
	return sysOpenat(t)
}

func sysMemfdCreate(t *thread) int64 {
	flags := unix.O_RDWR | flagIf(t.arg(1)&unix.MFD_CLOEXEC != 0, unix.O_CLOEXEC)
	return t.openInode(t.host.fs.NewInode(vfs.Memory, vfs.TypeRegular|0o777), int(flags))
}

func (f *openFile) readAt(n int, at int64) []byte {
	ensure(!f.inode.Is(vfs.TypeDir), unix.EISDIR)
	b := f.host.scratch(int(max(0, min(int64(n), f.inode.Size()-at))))
	return b[:must(f.inode.Read(b, at))]
}

// writeFile advances *at past the data.
func (t *thread) writeFile(f *openFile, data []byte, at *int64, flags int) int64 {
	h, size := t.host, int64(len(data))
	if flags&unix.O_APPEND != 0 {
		*at = f.inode.Size()
	}
	check(f.inode.Write(data, *at))
	*at += size
	h.observe(data)
	h.checkFileMemory()
	if flags&unix.O_DSYNC != 0 {
		return t.syncRanges(size, fileRange{f.inode, *at - size, *at})
	}
	return size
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
	f, to := objectAt[*openFile](t, 0, unix.ESPIPE), int64(t.args[1])
	switch whence := t.arg(2); whence {
	case unix.SEEK_DATA, unix.SEEK_HOLE:
		if ensure(to < f.inode.Size(), unix.ENXIO); whence == unix.SEEK_HOLE {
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
	return status(d.inode.Truncate(t.offset(1)))
}

func sysTruncate(t *thread) int64 {
	n := t.inodeAt(0, 0)
	ensure(!n.Is(vfs.TypeDir), unix.EISDIR)
	ensure(n.Is(vfs.TypeRegular), unix.EINVAL)
	checkAccess(n, unix.W_OK)
	return status(n.Truncate(t.offset(2)))
}

func sysFallocate(t *thread) int64 {
	n, end := objectAt[*openFile](t, 0, unix.ESPIPE).inode, t.offset(2)+t.offset(3)
	ensure(t.fd(0).writable(), unix.EBADF)
	ensure(end > t.offset(2), unix.EINVAL)
	if t.arg(1) == unix.FALLOC_FL_KEEP_SIZE {
		return 0
	}
	ensure(t.arg(1) == 0, unix.EOPNOTSUPP)
	return status(n.Truncate(max(n.Size(), end)))
}

func sysGetdents(t *thread) int64 {
	const nameOffset = int(unsafe.Offsetof(unix.Dirent{}.Name))
	f := objectAt[*openFile](t, 0, unix.ENOTDIR)
	ensure(f.inode.Is(vfs.TypeDir), unix.ENOTDIR)
	if f.position == 0 || f.listing == nil {
		names, err := f.inode.Names()
		check(t.host.noteShortage(err))
		f.listing = append([]string{".", ".."}, names...)
	}
	var out []byte
	for ; f.position < int64(len(f.listing)); f.position++ {
		name := f.listing[f.position]
		n, size := f.inode.Child(name), (nameOffset+len(name)+8)&^7
		if n == nil {
			continue
		}
		if len(out)+size > t.arg(2) {
			ensure(len(out) > 0, unix.EINVAL)
			break
		}
		b := tracer.Bytes(&unix.Dirent{Ino: n.Number, Off: f.position + 1, Reclen: uint16(size), Type: uint8(n.Mode >> 12)})
		copy(b[nameOffset:], name)
		out = append(out, b[:size]...)
	}
	t.write(t.args[1], out)
	return int64(len(out))
}
