//go:build linux && amd64

package kernel

import (
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/kernel/vfs"
)

func stat(n *vfs.Inode) unix.Stat_t {
	modified := unix.NsecToTimespec(n.ModTime)
	return unix.Stat_t{
		Dev: uint64(n.Volume), Ino: n.Number, Nlink: uint64(n.Links), Mode: n.Mode, Uid: guestUser, Gid: guestUser,
		Size: n.Size(), Blksize: pageSize, Blocks: (n.Size() + 511) / 512, Atim: modified, Mtim: modified, Ctim: modified,
	}
}

func sysFstat(t *thread) int64 {
	store(t, t.args[1], stat(t.fd(0).inode))
	return 0
}

func sysFstatat(t *thread) int64 {
	flags := t.arg(3) | int(flagIf(t.call == unix.SYS_LSTAT, unix.AT_SYMLINK_NOFOLLOW))
	store(t, t.args[2], stat(t.inodeAt(0, flags)))
	return 0
}

func sysStatx(t *thread) int64 {
	s := stat(t.inodeAt(0, t.arg(2)))
	modified := unix.StatxTimestamp{Sec: s.Mtim.Sec, Nsec: uint32(s.Mtim.Nsec)}
	store(t, t.args[4], unix.Statx_t{
		Mask: unix.STATX_BASIC_STATS, Dev_minor: uint32(s.Dev), Ino: s.Ino, Nlink: uint32(s.Nlink), Mode: uint16(s.Mode),
		Uid: s.Uid, Gid: s.Gid, Size: uint64(s.Size), Blksize: pageSize, Blocks: uint64(s.Blocks),
		Atime: modified, Mtime: modified, Ctime: modified,
	})
	return 0
}

var volumeInfo = unix.Statfs_t{
	Type: unix.EXT4_SUPER_MAGIC, Bsize: pageSize, Frsize: pageSize, Namelen: 255,
	Blocks: 1 << 24, Bfree: 1 << 23, Bavail: 1 << 23, Files: 1 << 22, Ffree: 1 << 21,
}

func sysStatfs(t *thread) int64 {
	t.inodeAt(0, 0)
	store(t, t.args[2], volumeInfo)
	return 0
}

func sysFstatfs(t *thread) int64 {
	t.fd(0)
	store(t, t.args[1], volumeInfo)
	return 0
}

func sysFchmod(t *thread) int64   { return status(t.fd(0).inode.Chmod(uint32(t.args[1]))) }
func sysFchmodat(t *thread) int64 { return status(t.inodeAt(0, 0).Chmod(uint32(t.args[2]))) }

func sysFchown(t *thread) int64 {
	t.fd(0)
	return keepUser(t.args[1:3])
}

func sysFchownat(t *thread) int64 {
	t.inodeAt(0, t.arg(4)|int(flagIf(t.call == unix.SYS_LCHOWN, unix.AT_SYMLINK_NOFOLLOW)))
	return keepUser(t.args[2:4])
}

// sysUtimensat also implements utimes. Access times are not kept.
func sysUtimensat(t *thread) int64 {
	n := t.inodeAt(0, t.arg(3)|int(flagIf(t.args[1] == 0, unix.AT_EMPTY_PATH)))
	ensure(n.Volume != vfs.ReadOnly, unix.EROFS)
	modified, unit := timeValue{fraction: unix.UTIME_NOW}, time.Nanosecond
	if t.args[2] != 0 {
		modified = load[[2]timeValue](t, t.args[2])[1]
	}
	if t.call == unix.SYS_UTIMES {
		unit = time.Microsecond
	}
	switch modified.fraction {
	case unix.UTIME_OMIT:
	case unix.UTIME_NOW:
		n.ModTime = int64(t.host.wallTime())
	default:
		n.ModTime = modified.seconds*int64(time.Second) + modified.fraction*int64(unit)
	}
	return 0
}
