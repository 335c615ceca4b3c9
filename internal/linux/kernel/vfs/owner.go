package vfs

import "syscall"

// Permits reports whether the current user has the given rwx bits. Every user has the owner's permissions, because the
// owners of a bind mount's files on the real machine are not part of a run. Root is refused only to execute a file
// that no user can.
func (n *Inode) Permits(access uint32) bool {
	if n.Mode>>6&access == access {
		return true
	}
	if n.fs.User == nil {
		return false
	}
	uid, _ := n.fs.User()
	return uid == 0 && (access&1 == 0 || n.Is(TypeDir) || n.Mode&0o111 != 0)
}

// Chown sets the owner and the group. Every crash keeps them.
func (n *Inode) Chown(uid, gid uint32) error {
	if uid == n.UID && gid == n.GID {
		return nil
	}
	if n.Volume == ReadOnly {
		return syscall.EROFS
	}
	if n.UID, n.GID, n.ChangeTime = uid, gid, n.fs.now(); n.Stored() {
		n.stored.UID, n.stored.GID = uid, gid
	}
	return nil
}
