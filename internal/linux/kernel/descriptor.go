//go:build linux && (amd64 || arm64)

package kernel

import (
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/kernel/vfs"
)

const maxDescriptors = 1 << 16

// message is the data of one read or write, with the extras that sockets carry.
type message struct {
	data    []byte
	address []byte // a struct sockaddr
	rights  []*description
}

// object is anything that a descriptor can refer to. No method blocks; EAGAIN makes the caller wait.
type object interface {
	common() *base
	// poll returns the POLL* events that hold now.
	poll() uint32
	// read returns at most n bytes, or one whole datagram. The data is valid until the next call of any object.
	read(n int, peek bool) (message, error)
	// write does not retain the message's data.
	write(m *message) (int, error)
	close()
}

// base holds the state and the default behavior of objects.
type base struct {
	host *Host
	// inputs and outputs count wakeups, for edge-triggered epoll.
	inputs, outputs uint64
	// The timeouts of blocking calls. Zero means none.
	readTimeout, writeTimeout time.Duration
}

func (b *base) common() *base                 { return b }
func (*base) poll() uint32                    { return unix.POLLIN | unix.POLLOUT }
func (*base) read(int, bool) (message, error) { return message{}, unix.EINVAL }
func (*base) write(*message) (int, error)     { return 0, unix.EINVAL }
func (*base) close()                          {}

func (b *base) notify(events uint32) {
	if events&unix.POLLIN != 0 {
		b.inputs++
	}
	if events&unix.POLLOUT != 0 {
		b.outputs++
	}
	if b.host != nil { // nil until the object has a description
		b.host.stirred = true
	}
}

// description is an open file description, which duplicated descriptors share.
type description struct {
	object
	inode *vfs.Inode
	flags int
	refs  int
	// allowsExec means that the file can be executed although the description is writable, as after memfd_create.
	allowsExec bool
	// loan is the serial number of the latest loan that included the description.
	loan uint64
}

type slot struct {
	*description
	closeOnExec bool
}

// describe wraps an object that has no place in the file tree.
func (h *Host) describe(o object, flags int) *description {
	mode := uint32(0o600)
	switch o.(type) {
	case socket:
		mode |= vfs.TypeSocket
	case *pipeEnd, *console:
		mode |= vfs.TypeFIFO
	}
	d := h.describeAt(h.fs.NewInode(vfs.Memory, mode), o, flags)
	d.inode.Tag = o
	return d
}

func (h *Host) describeAt(n *vfs.Inode, o object, flags int) *description {
	o.common().host = h
	return &description{object: o, inode: n, flags: flags &^ (unix.O_CLOEXEC | unix.O_CREAT | unix.O_EXCL | unix.O_TRUNC)}
}

func (d *description) nonblocking() bool { return d.flags&unix.O_NONBLOCK != 0 }
func (d *description) readable() bool    { return d.flags&(unix.O_WRONLY|unix.O_PATH) == 0 }
func (d *description) writable() bool    { return d.flags&unix.O_ACCMODE != unix.O_RDONLY }

func (d *description) release() {
	if d.refs--; d.refs == 0 {
		d.common().host.dropLocks(d.inode, d)
		d.close()
	}
}

func (p *process) descriptor(fd int) *description {
	if fd < 0 || fd >= len(p.fds) {
		return nil
	}
	return p.fds[fd].description
}

// fd returns the description that an argument refers to.
func (t *thread) fd(i int) *description {
	d := t.descriptor(t.arg(i))
	ensure(d != nil, unix.EBADF)
	return d
}

func objectAt[T object](t *thread, i int, otherwise unix.Errno) T {
	o, ok := t.fd(i).object.(T)
	ensure(ok, otherwise)
	return o
}

func (p *process) install(fd int, d *description, closeOnExec bool) {
	d.refs++
	p.closeFD(fd)
	if missing := fd + 1 - len(p.fds); missing > 0 {
		p.fds = append(p.fds, make([]slot, missing)...)
	}
	p.fds[fd] = slot{d, closeOnExec}
}

// allocate gives a description the lowest free number at or above fd. If there is none, a new description is closed.
func (p *process) allocate(fd int, d *description, flags int) int64 {
	d.refs++
	defer d.release()
	for p.descriptor(fd) != nil {
		fd++
	}
	ensure(uint64(fd) < p.limits[unix.RLIMIT_NOFILE].Cur, unix.EMFILE)
	p.install(fd, d, flags&unix.O_CLOEXEC != 0)
	return int64(fd)
}

func (p *process) open(o object, flags int) int64 {
	return p.allocate(0, p.host.describe(o, flags), flags)
}

func (p *process) closeFD(fd int) {
	if d := p.descriptor(fd); d != nil {
		p.fds[fd] = slot{}
		p.host.dropLocks(d.inode, p)
		d.release()
	}
}

func sysClose(t *thread) int64 {
	var err error
	if d := t.fd(0); d.writable() && d.inode.Is(vfs.TypeRegular) {
		err = d.inode.AdmitClose()
	}
	t.closeFD(t.arg(0))
	return status(err)
}

func sysCloseRange(t *thread) int64 {
	first, last := int(uint32(t.args[0])), int(uint32(t.args[1]))
	ensure(first <= last, unix.EINVAL)
	for fd := first; fd <= last && fd < len(t.fds); fd++ {
		if t.args[2]&unix.CLOSE_RANGE_CLOEXEC != 0 {
			t.fds[fd].closeOnExec = true
		} else {
			t.closeFD(fd)
		}
	}
	return 0
}

func sysDup(t *thread) int64 { return t.allocate(0, t.fd(0), 0) }

func sysDup3(t *thread) int64 {
	d, fd := t.fd(0), t.arg(1)
	ensure(uint64(fd) < t.limits[unix.RLIMIT_NOFILE].Cur, unix.EBADF)
	if fd == t.arg(0) {
		ensure(t.call == abi.SysDup2, unix.EINVAL)
	} else {
		t.install(fd, d, t.arg(2)&unix.O_CLOEXEC != 0)
	}
	return int64(fd)
}

func sysFcntl(t *thread) int64 {
	const changeable = unix.O_APPEND | unix.O_NONBLOCK | unix.O_DIRECT | unix.O_NOATIME
	d := t.fd(0)
	switch t.arg(1) {
	case unix.F_DUPFD, unix.F_DUPFD_CLOEXEC:
		ensure(uint64(t.arg(2)) < t.limits[unix.RLIMIT_NOFILE].Cur, unix.EINVAL)
		return t.allocate(t.arg(2), d, int(flagIf(t.arg(1) == unix.F_DUPFD_CLOEXEC, unix.O_CLOEXEC)))
	case unix.F_GETFD:
		return int64(flagIf(t.fds[t.arg(0)].closeOnExec, unix.FD_CLOEXEC))
	case unix.F_SETFD:
		t.fds[t.arg(0)].closeOnExec = t.arg(2)&unix.FD_CLOEXEC != 0
	case unix.F_GETFL:
		return int64(d.flags)
	case unix.F_SETFL:
		d.flags = d.flags&^changeable | t.arg(2)&changeable
	case unix.F_GETPIPE_SZ, unix.F_SETPIPE_SZ:
		return pipeCapacity
	case unix.F_GETLK, unix.F_SETLK, unix.F_SETLKW:
		return t.recordLock(d, t.process, t.arg(1))
	case unix.F_OFD_GETLK, unix.F_OFD_SETLK, unix.F_OFD_SETLKW:
		return t.recordLock(d, d, t.arg(1)-unix.F_OFD_GETLK+unix.F_GETLK)
	case unix.F_SET_RW_HINT:
	default:
		return t.unsupported(unix.EINVAL, "fcntl command %d", t.arg(1))
	}
	return 0
}

func sysIoctl(t *thread) int64 {
	const fionread, fionbio, fionclex, fioclex = 0x541b, 0x5421, 0x5450, 0x5451
	d := t.fd(0)
	switch request := t.arg(1); request {
	case fionbio:
		d.flags = d.flags&^unix.O_NONBLOCK | int(flagIf(load[int32](t, t.args[2]) != 0, unix.O_NONBLOCK))
	case fioclex, fionclex:
		t.fds[t.arg(0)].closeOnExec = request == fioclex
	case fionread:
		o, ok := d.object.(interface{ available() int })
		ensure(ok, unix.ENOTTY)
		store(t, t.args[2], int32(o.available()))
	default:
		objectAt[socket](t, 0, unix.ENOTTY)
		return t.interfaceIoctl(request, t.args[2])
	}
	return 0
}
