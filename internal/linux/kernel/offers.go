//go:build linux && (amd64 || arm64)

package kernel

import (
	"math"
	"slices"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/kernel/vfs"
	"raftsim/internal/linux/tracer"
	"raftsim/internal/linux/tracer/inproc"
)

// This file tells a running process which calls on its descriptors it may answer itself.

const (
	// maxOfferedInput bounds the unread bytes of a stream that are copied for the process at each stop.
	maxOfferedInput = 4 << 10
	// maxEnds bounds the descriptors among which the two ends of a pipe or connection are looked for.
	maxEnds = 24
)

func (p *process) publishDescriptors(s *inproc.Shared) {
	l := &p.host.loan
	fds := p.fds[:min(len(p.fds), inproc.MaxDescriptors)]
	s.DescriptorCount = uint32(len(fds))
	l.epolls, l.ends = l.epolls[:0], l.ends[:0]
	for fd, slot := range fds {
		offer := &s.Descriptors[fd]
		*offer = inproc.Descriptor{}
		if slot.description == nil || slot.flags&unix.O_PATH != 0 {
			continue
		}
		// Counting the blocks of a file with reservations is too slow for every stop.
		if f, ok := slot.object.(*openFile); ok && f == p.described && !f.inode.HasReservations() {
			status := stat(f.inode)
			copy(tracer.Bytes(&s.Status), tracer.Bytes(&status))
			offer.Can, s.WroteFile = inproc.Described, false
		}
		// A second offer for a duplicate would have its own copy of the input, the space and the position.
		if slot.loan != l.serial {
			slot.loan = l.serial
			p.offer(s, fd, slot.description)
		}
	}
	p.linkEnds(s)
	for _, fd := range l.epolls {
		p.offerEpoll(s, fd)
	}
}

func (p *process) offer(s *inproc.Shared, fd int, d *description) {
	h, offer := p.host, &s.Descriptors[fd]
	offer.Can, offer.Flags = offer.Can|inproc.Flagged, uint32(d.flags)
	switch o := d.object.(type) {
	case *epoll:
		h.loan.epolls = append(h.loan.epolls, fd)
		return
	case *openFile:
		p.offerFile(offer, o, d)
		return
	case *console:
		if d.writable() && !h.watched() {
			offer.Can, offer.Space = offer.Can|inproc.Writable, math.MaxUint32
		}
	case *eventfd:
		if !o.semaphore {
			offer.Can, offer.Position = offer.Can|inproc.Counter, int64(o.count)
		}
	case *timerfd:
		offer.Can |= inproc.Timer
	case *pipeEnd:
		if o.reads != o.writes && !o.broken() && (o.writes || offerInput(s, offer, o.pipe.data.Bytes())) {
			h.loan.noteEnd(fd)
		}
	case *inetSocket:
		if o.offer(s, fd, d.refs == 1); offer.Can&inproc.Pollable != 0 {
			return
		}
	}
	if !d.seekable() {
		offer.Can, offer.Ready = offer.Can|inproc.Pollable, uint16(d.events(math.MaxUint16))
	}
}

// offer describes a TCP socket. last reports whether the descriptor is its only reference.
func (s *inetSocket) offer(shared *inproc.Shared, fd int, last bool) {
	if s.datagram() {
		return
	}
	h, offer := s.host, &shared.Descriptors[fd]
	offer.Can |= inproc.TCP
	if last && !s.Lingers() {
		offer.Can |= inproc.Closable
	}
	unread, space, ok := s.Buffers()
	if !ok {
		if s.Listening() {
			offer.Can |= inproc.Listening
		}
		if peer := s.Remote(); !peer.IsValid() || h.net.IsLocal(peer.Addr()) {
			offer.Can |= inproc.Local
		}
		return
	}
	c := s.describeConnection()
	offer.Can, offer.Space, shared.Names[fd] = offer.Can|inproc.Connected|inproc.Writable, uint32(space), c.names
	if c.local {
		offer.Can |= inproc.Local
	}
	ready := flagIf(len(unread) > 0, inproc.InputEvents) | flagIf(space > 0, inproc.OutputEvents)
	offer.Can, offer.Ready = offer.Can|inproc.Pollable, uint16(ready)
	if offerInput(shared, offer, unread) && c.local {
		h.loan.noteEnd(fd)
	}
}

// offerInput makes a stream readable, and reports whether its unread bytes are few enough for that.
func offerInput(s *inproc.Shared, offer *inproc.Descriptor, unread []byte) bool {
	free := s.Inputs[s.InputsUsed:]
	if len(unread) > min(maxOfferedInput, len(free)) {
		return false
	}
	offer.Can, offer.Input = offer.Can|inproc.Readable, s.InputsUsed
	s.InputsUsed += uint32(copy(free, unread))
	offer.InputEnd = s.InputsUsed
	return true
}

// noteEnd records a descriptor whose other end the process may hold too.
func (l *loan) noteEnd(fd int) {
	if len(l.ends) < maxEnds {
		l.ends = append(l.ends, fd)
	}
}

// connection holds the facts that do not change while a socket is connected.
type connection struct {
	names inproc.Names
	// local reports whether a guest of this host holds the other end.
	local bool
}

func (s *inetSocket) describeConnection() *connection {
	if s.connection == nil {
		c, remote := &connection{}, s.Remote()
		local, peer := s.names()
		c.names.Local.Size = uint32(copy(c.names.Local.Bytes[:], local))
		c.names.Peer.Size = uint32(copy(c.names.Peer.Bytes[:], peer))
		c.local = s.host.net.IsLocal(remote.Addr()) && !slices.Contains(s.host.dialed, remote)
		s.connection = c
	}
	return s.connection
}

// linkEnds finds the pipes and connections both of whose ends the process holds. Runtimes wake their own threads
// through pipes, and etcd's HTTP gateway connects to its own server.
func (p *process) linkEnds(s *inproc.Shared) {
	l := &p.host.loan
	for _, fd := range l.ends {
		for _, peer := range l.ends {
			if space := promptSpace(p.fds[fd].object, p.fds[peer].object); space > 0 {
				offer := &s.Descriptors[fd]
				offer.Can = offer.Can&^(inproc.Local|inproc.Closable) | inproc.Linked | inproc.Writable
				offer.Peer, offer.Space = uint16(peer), uint32(space)
				l.linked = append(l.linked, fd)
			}
		}
	}
}

// promptSpace returns the number of bytes that can be written to one object and read from the other at once, with no
// other effect on the readiness of either.
func promptSpace(from, to object) int {
	switch from := from.(type) {
	case *pipeEnd:
		if to, ok := to.(*pipeEnd); ok && from.writes && to.reads && from.pipe == to.pipe && len(to.pipe.ends) == 2 {
			return pipeCapacity - pipeAtomic - to.available()
		}
	case *inetSocket:
		if to, ok := to.(*inetSocket); ok && to.Prompt(from.Socket) > 0 {
			return from.Prompt(to.Socket)
		}
	}
	return 0
}

// offerEpoll lists the registrations of an instance, if the process can evaluate them all.
func (p *process) offerEpoll(s *inproc.Shared, fd int) {
	l, e, offer := &p.host.loan, p.fds[fd].object.(*epoll), &s.Descriptors[fd]
	first := len(l.watches)
	e.listed = true
	for _, it := range e.items {
		if it.target.refs == 0 {
			continue
		}
		e.listed = uint32(it.fd) < s.DescriptorCount && s.Descriptors[it.fd].Can&inproc.Pollable != 0 &&
			p.fds[it.fd].description == it.target && it.event.Events&^inproc.PlainEvents == 0 &&
			len(l.watches) < inproc.MaxWatches
		if !e.listed {
			break
		}
		s.Watches[len(l.watches)] = inproc.Watch{
			Data: uint64(uint32(it.event.Pad))<<32 | uint64(uint32(it.event.Fd)), Events: it.event.Events,
			Epoll: uint16(fd), FD: uint16(it.fd), Fresh: it.wakeups() != it.reported,
		}
		l.watches = append(l.watches, it)
	}
	if e.listed {
		offer.Can |= inproc.Listed
	} else if l.watches, s.Alone = l.watches[:first], false; e.poll() == 0 {
		offer.Can |= inproc.IdleEpoll
	}
	s.WatchCount = uint32(len(l.watches))
}

func (p *process) offerFile(offer *inproc.Descriptor, f *openFile, d *description) {
	n := f.inode
	offer.Can, offer.Position = offer.Can|inproc.File|inproc.Positioned, f.position
	backing, shared := n.Backed()
	switch {
	case len(p.host.watches) > 0 || d.flags&(unix.O_DIRECT|unix.O_DSYNC) != 0:
	case n.Real() && !d.writable():
		offer.Can, offer.Size = offer.Can|inproc.Fixed|inproc.Closable, n.Size()
		if n == p.host.machine.window {
			offer.Can |= inproc.Windowed
		} else if fd, ok := p.real.Descriptor(backing, false); ok {
			offer.Mirror = uint16(fd)
		}
	case p.host.watched() || n.Exhausted() || n.CloseMayFail():
	case d.writable() && !n.Full() && f.position < vfs.Capacity && n.Size() < vfs.Capacity &&
		p.limits[unix.RLIMIT_FSIZE].Cur == unix.RLIM_INFINITY: // a write is certain to succeed
		if backing != nil { // a mapping must show the write at once
			fd, ok := p.real.Descriptor(backing, true)
			if offer.Mirror = uint16(fd); !ok || shared || d.flags&unix.O_APPEND != 0 {
				return
			}
		}
		offer.Can, offer.Space = offer.Can|inproc.Writable|inproc.Closable, math.MaxUint32
	}
}

// anticipate prepares the process to answer the calls that usually follow one that has succeeded.
func (t *thread) anticipate(result int64) {
	if result < 0 {
		return
	}
	switch t.call {
	case abi.SysOpen, unix.SYS_OPENAT:
		t.fillWindow(int(result))
		t.describeFile(int(result))
		t.predictStats(t.path)
	case unix.SYS_FSTAT, unix.SYS_NEWFSTATAT:
		t.describeFile(t.arg(0))
	case unix.SYS_READ, unix.SYS_PREAD64:
		t.openForReading(t.arg(0))
	case unix.SYS_PWRITE64:
		if d := t.descriptor(t.arg(0)); d != nil {
			if backing, shared := d.inode.Backed(); backing != nil && !shared {
				t.tracee.Open(backing, true) // if the file is running, the model executes its writes
			}
		}
	case unix.SYS_RT_SIGACTION:
		t.settingActions = true
	}
}

// describeFile selects the file whose status the process is given.
func (p *process) describeFile(fd int) {
	if d := p.descriptor(fd); d != nil {
		p.described, _ = d.object.(*openFile)
	}
}

// realFile returns the open regular file of a descriptor, if it shows a real one.
func (p *process) realFile(fd int) *openFile {
	d := p.descriptor(fd)
	if d == nil || !d.inode.Real() || !d.inode.Is(vfs.TypeRegular) || d.flags&unix.O_PATH != 0 {
		return nil
	}
	f, _ := d.object.(*openFile)
	return f
}

// fillWindow shows a small real file to the process.
func (p *process) fillWindow(fd int) {
	m, f := p.host.machine, p.realFile(fd)
	window := m.tracer.Shared.Window[:]
	if f == nil || f.inode.Size() > int64(len(window)) {
		return
	}
	m.window = nil
	if _, err := f.inode.Read(window, 0); err == nil { // otherwise the guest's own read reports the error
		m.window = f.inode
	}
}

// readsBeforeOpening is the number of stops for one real file that justify the cost of a real descriptor.
const readsBeforeOpening = 4

// openForReading lets the process read a real file through a real descriptor.
func (t *thread) openForReading(fd int) {
	f := t.realFile(fd)
	if f == nil {
		return
	}
	if f.reads++; f.reads%readsBeforeOpening == 0 {
		backing, _ := f.inode.Backed()
		t.tracee.Open(backing, false)
	}
}
