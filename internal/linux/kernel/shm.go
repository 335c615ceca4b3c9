//go:build linux && (amd64 || arm64)

package kernel

import (
	"errors"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
)

// maxSegments is far below Linux's limit, because each segment holds a real descriptor.
const maxSegments = 128

// segment is a System V shared memory segment. It lasts until it is removed and detached, or the host is closed.
type segment struct {
	id      int
	memory  *os.File
	inode   *vfs.Inode // identifies the memory in mappings and futex keys
	status  unix.SysvShmDesc
	removed bool
}

func (h *Host) seconds() int64 { return int64(h.wallTime() / time.Second) }

// attachments counts the mappings of a segment. Deriving the number keeps it right across fork, exec and exit.
func (h *Host) attachments(s *segment) (n uint64) {
	var seen []*addressSpace
	for _, p := range h.processes {
		if p.dead || slices.Contains(seen, p.memory) {
			continue
		}
		seen = append(seen, p.memory)
		for _, m := range p.memory.shared {
			if m.inode == s.inode {
				n++
			}
		}
	}
	return n
}

// findSegment returns the first segment that matches, or nil. It first frees unused, removed segments.
func (h *Host) findSegment(match func(*segment) bool) *segment {
	h.segments = slices.DeleteFunc(h.segments, func(s *segment) bool {
		unused := s.removed && h.attachments(s) == 0
		if unused {
			h.fail(s.memory.Close())
		}
		return unused
	})
	if i := slices.IndexFunc(h.segments, match); i >= 0 {
		return h.segments[i]
	}
	return nil
}

func (h *Host) closeSegments() (err error) {
	for _, s := range h.segments {
		err = errors.Join(err, s.memory.Close())
	}
	h.segments = nil
	return err
}

func (t *thread) segment() *segment {
	s := t.host.findSegment(func(s *segment) bool { return s.id == t.arg(0) })
	ensure(s != nil, unix.EINVAL)
	return s
}

func sysShmget(t *thread) int64 {
	const hugePages = 0o4000
	h, key, size, flags := t.host, int32(t.args[0]), t.args[1], t.arg(2)
	if s := h.findSegment(func(s *segment) bool { return key != unix.IPC_PRIVATE && s.status.Perm.Key == key }); s != nil {
		ensure(flags&unix.IPC_CREAT == 0 || flags&unix.IPC_EXCL == 0, unix.EEXIST)
		ensure(size <= s.status.Segsz, unix.EINVAL)
		return int64(s.id)
	}
	ensure(key == unix.IPC_PRIVATE || flags&unix.IPC_CREAT != 0, unix.ENOENT)
	ensure(size > 0, unix.EINVAL)
	ensure(size <= totalMemory && flags&hugePages == 0, unix.ENOMEM)
	if len(h.segments) == maxSegments {
		return t.unsupported(unix.ENOSPC, "more than %d shared memory segments", maxSegments)
	}
	memory, err := newMemoryFile()
	h.fail(err)
	check(err)
	h.fail(memory.Truncate(int64(wholePages(size))))
	s := &segment{id: h.newID(), memory: memory, inode: h.fs.NewInode(vfs.Memory, vfs.TypeRegular)}
	uid, gid := h.currentUser()
	s.status = unix.SysvShmDesc{Segsz: size, Ctime: h.seconds(), Cpid: int32(t.pid), Perm: unix.SysvIpcPerm{
		Key: key, Uid: uid, Gid: gid, Cuid: uid, Cgid: gid, Mode: uint32(flags & 0o777),
	}}
	h.segments = append(h.segments, s)
	return int64(s.id)
}

func sysShmat(t *thread) int64 {
	const remap, executable = 0o40000, 0o100000
	s, addr, flags := t.segment(), t.args[1], t.arg(2)
	if flags&unix.SHM_RND != 0 {
		addr &^= pageSize - 1
	}
	ensure(addr%pageSize == 0 && (addr != 0 || flags&remap == 0), unix.EINVAL)
	writable := flags&unix.SHM_RDONLY == 0
	needed := 0o400 | flagIf(writable, 0o200) | flagIf(flags&executable != 0, 0o100)
	ensure(s.status.Perm.Mode&needed == needed, unix.EACCES)
	protection := unix.PROT_READ | flagIf(writable, unix.PROT_WRITE) | flagIf(flags&executable != 0, unix.PROT_EXEC)
	kind := unix.MAP_SHARED | flagIf(flags&remap != 0, unix.MAP_FIXED) |
		flagIf(addr != 0 && flags&remap == 0, unix.MAP_FIXED_NOREPLACE)
	result := t.tracee.Map(s.memory, writable, [6]uint64{addr, s.status.Segsz, uint64(protection), uint64(kind)})
	ensure(result != errno(unix.EEXIST), unix.EINVAL)
	if result >= 0 {
		t.memory.replace(uint64(result), s.status.Segsz, 0, s.inode)
		s.status.Atime, s.status.Lpid = t.host.seconds(), int32(t.pid)
	}
	return result
}

func sysShmdt(t *thread) int64 {
	addr := t.args[0]
	found := t.memory.overlapping(addr, 1)
	ensure(len(found) > 0 && found[0].offset == 0, unix.EINVAL)
	s := t.host.findSegment(func(s *segment) bool { return s.inode == found[0].inode })
	ensure(s != nil, unix.EINVAL)
	t.memory.replace(addr, s.status.Segsz, 0, nil)
	s.status.Dtime, s.status.Lpid = t.host.seconds(), int32(t.pid)
	return t.tracee.Inject(unix.SYS_MUNMAP, addr, s.status.Segsz)
}

func sysShmctl(t *thread) int64 {
	const lock, unlock, destroyed = 11, 12, 0o1000
	switch command := t.arg(1); command {
	case unix.IPC_STAT:
		s := t.segment()
		s.status.Nattch = t.host.attachments(s)
		ensure(t.args[2] != 0, unix.EFAULT)
		store(t, t.args[2], s.status)
	case unix.IPC_SET:
		status, wanted := &t.segment().status, load[unix.SysvShmDesc](t, t.args[2]).Perm
		status.Perm.Uid, status.Perm.Gid, status.Ctime = wanted.Uid, wanted.Gid, t.host.seconds()
		status.Perm.Mode = status.Perm.Mode&^0o777 | wanted.Mode&0o777
	case unix.IPC_RMID:
		s := t.segment()
		s.removed, s.status.Perm.Key = true, unix.IPC_PRIVATE
		s.status.Perm.Mode |= destroyed
	case lock, unlock:
		t.segment()
	default:
		return t.unsupported(unix.EINVAL, "shmctl command %d", command)
	}
	return 0
}
