//go:build linux && amd64

package kernel

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/kernel/vfs"
	"raftsim/internal/tracer"
	"raftsim/internal/tracer/inproc"
)

// This file tells a running process which calls on its descriptors it may answer itself, and applies them afterwards.

const (
	// maxOfferedInput bounds the unread bytes of a socket that are copied for the process at each stop.
	maxOfferedInput = 4 << 10
	// readAhead is the part of a large file that follows a read into the window.
	readAhead = 16 << 10
)

func (p *process) publishDescriptors(s *inproc.Shared) {
	h, inputs := p.host, s.Inputs[:0]
	fds := p.fds[:min(len(p.fds), inproc.MaxDescriptors)]
	s.DescriptorCount = uint32(len(fds))
	for fd, slot := range fds {
		offer := &s.Descriptors[fd]
		*offer = inproc.Descriptor{}
		// A second offer for a duplicate would have its own copy of the input, the space and the position.
		if slot.description == nil || slot.loan == h.loan.serial {
			continue
		}
		slot.loan = h.loan.serial
		switch o := slot.object.(type) {
		case *epoll:
			if o.poll() == 0 {
				offer.Can = inproc.IdleEpoll
			}
		case *console:
			if slot.writable() && !h.watched() {
				offer.Can, offer.Space = inproc.Writable, math.MaxUint32
			}
		case *openFile:
			p.offerFile(s, offer, o, slot.description)
		case *inetSocket:
			inputs = o.offer(offer, inputs, slot.nonblocking())
		}
	}
}

// offer describes a connected stream. It appends the unread bytes to inputs, if they fit its capacity.
func (s *inetSocket) offer(offer *inproc.Descriptor, inputs []byte, nonblocking bool) []byte {
	unread, space, ok := s.Buffers()
	if !ok {
		return inputs
	}
	offer.Can, offer.Space = inproc.Socket|inproc.Writable, uint32(space)
	if nonblocking {
		offer.Can |= inproc.Nonblocking
	}
	if peer := s.Remote(); s.host.net.IsLocal(peer.Addr()) && !slices.Contains(s.host.dialed, peer) {
		offer.Can |= inproc.Local
	}
	if len(unread) > min(maxOfferedInput, cap(inputs)-len(inputs)) {
		return inputs
	}
	offer.Can |= inproc.Readable
	offer.Input, offer.InputEnd = uint32(len(inputs)), uint32(len(inputs)+len(unread))
	return append(inputs, unread...)
}

func (p *process) offerFile(s *inproc.Shared, offer *inproc.Descriptor, f *openFile, d *description) {
	n := f.inode
	if d.flags&unix.O_PATH != 0 {
		return
	}
	offer.Can, offer.Position = inproc.File|inproc.Positioned, f.position
	if f == p.described {
		status := stat(n)
		copy(tracer.Bytes(&s.Status), tracer.Bytes(&status))
		offer.Can, s.WroteFile = offer.Can|inproc.Described, false
	}
	switch {
	case len(p.host.watches) > 0 || d.flags&(unix.O_DIRECT|unix.O_DSYNC) != 0:
	case n.Real() && !d.writable():
		offer.Can |= inproc.Fixed
		if n == p.host.machine.window {
			offer.Can |= inproc.Windowed
		}
	case p.host.watched():
	case d.writable() && !n.Full() && f.position < vfs.Capacity && n.Size() < vfs.Capacity &&
		p.limits[unix.RLIMIT_FSIZE].Cur == unix.RLIM_INFINITY: // a write is certain to succeed
		if backing, shared := n.Backed(); backing != nil { // a mapping must show the write at once
			fd, ok := p.real.Descriptor(backing, true)
			if offer.Mirror = uint16(fd); !ok || shared || d.flags&unix.O_APPEND != 0 {
				return
			}
		}
		offer.Can, offer.Space = offer.Can|inproc.Writable, math.MaxUint32
		if d.flags&unix.O_APPEND != 0 {
			offer.Can |= inproc.Appending
		}
	}
}

// anticipate prepares the process to answer the calls that usually follow one that has succeeded.
func (t *thread) anticipate(result int64) {
	if result < 0 {
		return
	}
	switch t.call {
	case unix.SYS_OPEN, unix.SYS_OPENAT:
		t.moveWindow(int(result), 0)
		t.describeFile(int(result))
	case unix.SYS_FSTAT, unix.SYS_NEWFSTATAT:
		t.describeFile(t.arg(0))
	case unix.SYS_READ:
		t.moveWindow(t.arg(0), -1)
	case unix.SYS_PREAD64:
		t.moveWindow(t.arg(0), int64(t.args[3])+result)
	case unix.SYS_PWRITE64:
		if d := t.descriptor(t.arg(0)); d != nil {
			if backing, shared := d.inode.Backed(); backing != nil && !shared {
				t.tracee.Open(backing, true) // if the file is running, the model executes its writes
			}
		}
	}
}

// describeFile selects the file whose status the process is given, unless counting its blocks at each stop is costly.
func (p *process) describeFile(fd int) {
	if d := p.descriptor(fd); d != nil {
		if _, shared := d.inode.Backed(); shared || d.inode.Real() {
			p.described, _ = d.object.(*openFile)
		}
	}
}

// moveWindow shows a real file to the process: all of a small one, and else the bytes from an offset on. -1 stands for
// the descriptor's position.
func (t *thread) moveWindow(fd int, from int64) {
	d := t.descriptor(fd)
	if d == nil || !d.inode.Real() || !d.inode.Is(vfs.TypeRegular) || d.flags&unix.O_PATH != 0 {
		return
	}
	f, ok := d.object.(*openFile)
	if !ok {
		return
	}
	m, n := t.host.machine, f.inode
	w := &m.tracer.Shared.Window
	m.window = nil
	data := w.Data[:readAhead]
	if n.Size() <= int64(len(w.Data)) && from == 0 {
		data = w.Data[:]
	} else if from < 0 {
		from = f.position
	}
	if count, err := n.Read(data, from); err == nil { // otherwise the guest's own read reports the error
		m.window, w.Size, w.Start, w.End = n, n.Size(), from, from+int64(count)
	}
}

// absorbDescriptors applies the reads, seeks and closes of the process, and then its writes.
func (t *thread) absorbDescriptors(s *inproc.Shared) {
	h := t.host
	for fd := range min(int(s.DescriptorCount), len(t.fds), inproc.MaxDescriptors) {
		offer, d := &s.Descriptors[fd], t.descriptor(fd)
		if !offer.Used || d == nil {
			continue
		}
		t.noteTransfer()
		switch o := d.object.(type) {
		case *inetSocket:
			_, err := o.Read(int(offer.Taken), false)
			h.fail(err)
		case *openFile:
			if o.position = max(0, offer.Position); offer.Closed {
				t.closeFD(fd)
			}
		}
	}
	log := s.Log[:min(int(s.LogUsed), len(s.Log))]
	prompt := h.outer + quantum
	if first := t.applyWrites(log, -1, prompt); first != never {
		// The process was ahead of the event loop. None of the host's threads runs before this timer.
		log = bytes.Clone(log)
		h.at(min(first, h.now), func() { t.applyWrites(log, prompt, never) })
	}
}

// applyWrites executes the logged writes of a span of time, and returns the time of the first one after it.
func (t *thread) applyWrites(log []byte, after, until time.Duration) (next time.Duration) {
	for w, data := range inproc.Writes(log) {
		if w.At > until {
			return w.At
		}
		d := t.descriptor(int(w.FD))
		if w.At <= after || d == nil { // the process may have been killed since
			continue
		}
		t.noteTransfer()
		if result := runCall(func() int64 { return t.applyWrite(d, w.Offset, data) }); result != int64(len(data)) {
			t.host.fail(fmt.Errorf("a write of %d bytes that had been acknowledged ended with %s",
				len(data), describeResult(result)))
		}
	}
	return never
}

func (t *thread) applyWrite(d *description, offset int64, data []byte) int64 {
	switch o := d.object.(type) {
	case *openFile:
		if offset < 0 {
			return t.writeFile(o, data, &o.position, d.flags)
		}
		return t.writeFile(o, data, &offset, d.flags)
	case *inetSocket:
		if !o.Connected() { // the data is lost to a reset, which the next call reports
			return int64(len(data))
		}
	}
	return int64(must(d.write(&message{data: data})))
}

// noteTransfer records that the process has moved data, and so is not stuck in a loop of queries.
func (p *process) noteTransfer() { p.loops.add(-loopRefund, p.host.now, loopInterval) }
