//go:build linux && (amd64 || arm64)

package kernel

import (
	"math"
	"slices"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
)

const (
	// keepID is the argument that leaves an ID as it is.
	keepID    = math.MaxUint32
	maxGroups = 65536
	// containerCaps are the capabilities that Docker gives to root.
	containerCaps = 0xa80425fb
)

// ids holds the user IDs or the group IDs of a process.
type ids struct{ real, effective, saved uint32 }

func sameIDs(id uint32) ids { return ids{id, id, id} }

func (i ids) has(id uint32) bool { return id == i.real || id == i.effective || id == i.saved }

// credentials belong to a process. Linux keeps them per thread, but C libraries and Go change all threads together.
type credentials struct {
	uid, gid ids
	groups   []uint32
	// keepCaps is PR_SET_KEEPCAPS, and keptCaps is set once it has preserved root's capabilities.
	keepCaps, keptCaps bool
}

func (c *credentials) privileged() bool { return c.uid.effective == 0 || c.keptCaps }

func (c *credentials) capabilities() uint32 { return uint32(flagIf(c.privileged(), containerCaps)) }

// afterExec returns the credentials with which a program starts.
func (c credentials) afterExec(program *vfs.Inode) credentials {
	if program.Mode&unix.S_ISUID != 0 {
		c.uid.effective = program.UID
	}
	if program.Mode&unix.S_ISGID != 0 {
		c.gid.effective = program.GID
	}
	c.uid.saved, c.gid.saved, c.keepCaps, c.keptCaps = c.uid.effective, c.gid.effective, false, false
	return c
}

// defaultUser is the user and group of a [Command] that names none.
func (h *Host) defaultUser() uint32 { return uint32(flagIf(h.config.Root == nil, guestUser)) }

// currentUser returns the IDs with which files are created and checked.
func (h *Host) currentUser() (uid, gid uint32) {
	if t := h.current; t != nil {
		return t.uid.effective, t.gid.effective
	}
	return h.defaultUser(), h.defaultUser()
}

// peerCredentials returns the value of SO_PEERCRED. A process that has ended counts as the current user.
func (h *Host) peerCredentials(pid int) *unix.Ucred {
	uid, gid := h.currentUser()
	for _, p := range h.processes {
		if p.pid == pid {
			uid, gid = p.uid.effective, p.gid.effective
		}
	}
	return &unix.Ucred{Pid: int32(pid), Uid: uid, Gid: gid}
}

// idsOfCall returns the group IDs for the calls about groups, and otherwise the user IDs.
func (t *thread) idsOfCall() *ids {
	switch t.call {
	case unix.SYS_GETGID, unix.SYS_GETEGID, unix.SYS_GETRESGID, unix.SYS_SETGID, unix.SYS_SETREGID, unix.SYS_SETRESGID:
		return &t.gid
	}
	return &t.uid
}

func sysGetID(t *thread) int64          { return int64(t.idsOfCall().real) }
func sysGetEffectiveID(t *thread) int64 { return int64(t.idsOfCall().effective) }

func sysGetAllIDs(t *thread) int64 {
	current := t.idsOfCall()
	for i, id := range [...]uint32{current.real, current.effective, current.saved} {
		store(t, t.args[i], id)
	}
	return 0
}

// setIDs changes the IDs that are not keepID. Without privilege, a process may only rearrange its own.
func (t *thread) setIDs(real, effective, saved uint32) int64 {
	current := t.idsOfCall()
	pick := func(id, old uint32) uint32 {
		if id == keepID {
			return old
		}
		ensure(t.privileged() || current.has(id), unix.EPERM)
		return id
	}
	next := ids{pick(real, current.real), pick(effective, current.effective), pick(saved, current.saved)}
	t.keptCaps = t.keptCaps || t.keepCaps && t.privileged()
	*current = next
	return 0
}

func sysSetID(t *thread) int64 {
	id := uint32(t.args[0])
	if t.privileged() {
		return t.setIDs(id, id, id)
	}
	return t.setIDs(keepID, id, keepID)
}

func sysSetTwoIDs(t *thread) int64 {
	current, real, effective := t.idsOfCall(), uint32(t.args[0]), uint32(t.args[1])
	saves := real != keepID || effective != keepID && effective != current.real
	if t.setIDs(real, effective, keepID); saves {
		current.saved = current.effective
	}
	return 0
}

func sysSetAllIDs(t *thread) int64 {
	return t.setIDs(uint32(t.args[0]), uint32(t.args[1]), uint32(t.args[2]))
}

func sysGetgroups(t *thread) int64 {
	if t.arg(0) != 0 {
		ensure(t.arg(0) >= len(t.groups), unix.EINVAL)
		for i, gid := range t.groups {
			store(t, t.args[1]+4*uint64(i), gid)
		}
	}
	return int64(len(t.groups))
}

func sysSetgroups(t *thread) int64 {
	ensure(t.privileged(), unix.EPERM)
	ensure(uint(t.arg(0)) <= maxGroups, unix.EINVAL)
	groups := make([]uint32, t.arg(0))
	for i := range groups {
		groups[i] = load[uint32](t, t.args[1]+4*uint64(i))
	}
	slices.Sort(groups)
	t.groups = groups
	return 0
}

func sysCapget(t *thread) int64 {
	caps := unix.CapUserData{Effective: t.capabilities(), Permitted: t.capabilities()}
	if load[uint32](t, t.args[0]) == unix.LINUX_CAPABILITY_VERSION_1 {
		store(t, t.args[1], caps)
	} else {
		store(t, t.args[0], uint32(unix.LINUX_CAPABILITY_VERSION_3))
		store(t, t.args[1], [2]unix.CapUserData{caps})
	}
	return 0
}

// sysCapset only checks the request, because single capabilities are not modelled.
func sysCapset(t *thread) int64 {
	ensure(load[unix.CapUserData](t, t.args[1]).Permitted&^t.capabilities() == 0, unix.EPERM)
	return 0
}

// prctlCredentials implements the options of prctl that entrypoints use to drop their privileges, and to supervise.
func (t *thread) prctlCredentials() int64 {
	switch t.arg(0) {
	case unix.PR_SET_KEEPCAPS:
		t.keepCaps = t.args[1] != 0
	case unix.PR_GET_KEEPCAPS:
		return int64(flagIf(t.keepCaps, 1))
	case unix.PR_CAPBSET_READ:
		ensure(t.args[1] <= unix.CAP_LAST_CAP, unix.EINVAL)
		return int64(containerCaps) >> t.args[1] & 1
	case unix.PR_CAPBSET_DROP:
		ensure(t.privileged(), unix.EPERM)
	case unix.PR_SET_CHILD_SUBREAPER: // orphans are reaped anyway
	default:
		return errno(unix.EINVAL)
	}
	return 0
}

// chown lets a user without privilege take a file, because every user has the owner's permissions anyway.
func (t *thread) chown(n *vfs.Inode, uid, gid uint32) int64 {
	if uid == keepID {
		uid = n.UID
	}
	if gid == keepID {
		gid = n.GID
	}
	ensure(t.privileged() || (uid == n.UID || uid == t.uid.effective) &&
		(gid == n.GID || gid == t.gid.effective || slices.Contains(t.groups, gid)), unix.EPERM)
	return status(n.Chown(uid, gid))
}

// sysChroot accepts the current root, with which scripts call chroot only to change the user.
func sysChroot(t *thread) int64 {
	dir := t.inodeAt(0, 0)
	ensure(t.privileged(), unix.EPERM)
	if dir != t.host.fs.Root {
		return t.unsupported(unix.EPERM, "chroot")
	}
	return 0
}
