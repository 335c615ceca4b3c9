//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"path"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/kernel/vfs"
)

// atCWD is AT_FDCWD as a register value.
const atCWD = 1<<64 + unix.AT_FDCWD

func (p *process) lookup(name string) (*vfs.Inode, error) {
	at, err := p.host.fs.Resolve(p.cwd, name, true)
	if err == nil && at.Inode == nil {
		err = unix.ENOENT
	}
	return at.Inode, err
}

func (t *thread) directory(i int) *vfs.Inode {
	if t.arg(i) == unix.AT_FDCWD {
		return t.cwd
	}
	return t.fd(i).inode
}

// pathAt reads the directory descriptor in argument i and the path after it.
func (t *thread) pathAt(i int) (dir *vfs.Inode, name string) {
	dir, name = t.cwd, t.readPath(t.args[i+1])
	ensure(len(name) < unix.PathMax, unix.ENAMETOOLONG)
	if t.host.tracing() {
		t.host.trace("thread %d path %q", t.tid, name)
	}
	if !path.IsAbs(name) {
		dir = t.directory(i)
	}
	return dir, name
}

// locate resolves the directory descriptor in argument i and the path after it.
func (t *thread) locate(i int, follow bool) vfs.Location {
	dir, name := t.pathAt(i)
	return must(t.host.fs.Resolve(dir, name, follow))
}

// entryAt is like locate for an entry that is to be created, removed or renamed.
func (t *thread) entryAt(i int) vfs.Location { return must(t.host.fs.ResolveEntry(t.pathAt(i))) }

// inodeAt is like locate for a file that must exist. It obeys AT_EMPTY_PATH and AT_SYMLINK_NOFOLLOW.
func (t *thread) inodeAt(i, flags int) *vfs.Inode {
	if flags&unix.AT_EMPTY_PATH != 0 && (t.args[i+1] == 0 || load[byte](t, t.args[i+1]) == 0) {
		return t.directory(i)
	}
	n := t.locate(i, flags&unix.AT_SYMLINK_NOFOLLOW == 0).Inode
	ensure(n != nil, unix.ENOENT)
	return n
}

func (t *thread) permissions(i int) uint32 { return uint32(t.args[i]) & 0o7777 &^ t.umask }

// checkAccess ends the call unless the current user has the given rwx bits.
func checkAccess(n *vfs.Inode, access uint32) {
	ensure(access&unix.W_OK == 0 || n.Volume != vfs.ReadOnly || n.Is(vfs.TypeDevice), unix.EROFS)
	ensure(n.Permits(access), unix.EACCES)
}

func sysFaccessat(t *thread) int64 {
	const modes = unix.R_OK | unix.W_OK | unix.X_OK
	const flags = unix.AT_EACCESS | unix.AT_SYMLINK_NOFOLLOW | unix.AT_EMPTY_PATH
	ensure(t.arg(2)&^modes == 0 && t.arg(3)&^flags == 0, unix.EINVAL)
	checkAccess(t.inodeAt(0, t.arg(3)), uint32(t.args[2]))
	return 0
}

func (t *thread) create(at vfs.Location, mode uint32, target string) *vfs.Inode {
	n := must(t.host.fs.Create(at, mode, target))
	t.host.report(at.Dir, at.Name, unix.IN_CREATE|kindFlag(n), 0)
	return n
}

func sysMkdirat(t *thread) int64 {
	t.create(t.entryAt(0), vfs.TypeDir|t.permissions(2), "")
	return 0
}

func sysMknodat(t *thread) int64 {
	kind := cmp.Or(uint32(t.args[2])&vfs.TypeMask, vfs.TypeRegular)
	ensure(kind == vfs.TypeRegular || kind == vfs.TypeFIFO || kind == vfs.TypeSocket, unix.EPERM)
	t.create(t.entryAt(0), kind|t.permissions(2), "")
	return 0
}

func sysSymlinkat(t *thread) int64 {
	target := t.readString(t.args[0])
	ensure(target != "", unix.ENOENT)
	t.create(t.entryAt(1), vfs.TypeSymlink|0o777, target)
	return 0
}

func sysLinkat(t *thread) int64 {
	n := t.inodeAt(0, t.arg(4)|int(flagIf(t.arg(4)&unix.AT_SYMLINK_FOLLOW == 0, unix.AT_SYMLINK_NOFOLLOW)))
	at := t.entryAt(2)
	check(t.host.fs.Link(at, n))
	t.host.report(n, "", unix.IN_ATTRIB, 0)
	t.host.report(at.Dir, at.Name, unix.IN_CREATE, 0)
	return 0
}

func sysUnlinkat(t *thread) int64 {
	ensure(t.arg(2)&^unix.AT_REMOVEDIR == 0, unix.EINVAL)
	at := t.entryAt(0)
	check(t.host.fs.Remove(at, t.call == abi.SysRmdir || t.arg(2) != 0))
	t.host.reportUnlinked(at.Inode)
	t.host.report(at.Dir, at.Name, unix.IN_DELETE|kindFlag(at.Inode), 0)
	return 0
}

func sysRenameat(t *thread) int64 {
	if t.arg(4)&^unix.RENAME_NOREPLACE != 0 {
		return t.unsupported(unix.EINVAL, "renameat2 with flags %#x", t.arg(4))
	}
	from, to := t.entryAt(0), t.entryAt(2)
	ensure(t.arg(4) == 0 || to.Inode == nil, unix.EEXIST)
	if check(t.host.fs.Rename(from, to)); from.Inode != to.Inode {
		t.host.reportRename(from, to)
	}
	return 0
}

func sysReadlinkat(t *thread) int64 {
	n := t.inodeAt(0, unix.AT_SYMLINK_NOFOLLOW)
	ensure(n.Is(vfs.TypeSymlink) && t.arg(3) > 0, unix.EINVAL)
	target := n.Target[:min(len(n.Target), t.arg(3))]
	t.write(t.args[2], []byte(target))
	return int64(len(target))
}

func sysGetcwd(t *thread) int64 {
	name := t.cwd.Path() + "\x00"
	ensure(t.cwd.Links > 0, unix.ENOENT)
	ensure(uint64(len(name)) <= t.args[1], unix.ERANGE)
	t.write(t.args[0], []byte(name))
	return int64(len(name))
}

func sysChdir(t *thread) int64  { return t.chdir(t.inodeAt(0, 0)) }
func sysFchdir(t *thread) int64 { return t.chdir(t.fd(0).inode) }

func (t *thread) chdir(n *vfs.Inode) int64 {
	ensure(n.Is(vfs.TypeDir), unix.ENOTDIR)
	checkAccess(n, unix.X_OK)
	t.cwd = n
	return 0
}

func sysUmask(t *thread) int64 {
	old := t.umask
	t.umask = uint32(t.args[0]) & 0o777
	return int64(old)
}
