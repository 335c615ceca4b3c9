//go:build linux && (amd64 || arm64)

package kernel

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/fileop"
	"raftsim/internal/linux/tracer/inproc"
)

// This file applies the calls on descriptors that a running process has answered itself.

var errRealFile = errors.New("a real file could not be read or written in full; it may have changed during the run")

// absorbDescriptors first applies what the process has already seen the effects of, and then the other logged calls.
func (t *thread) absorbDescriptors(s *inproc.Shared) {
	h, log := t.host, s.Log[:min(int(s.LogUsed), len(s.Log))]
	if s.Shortfall != 0 {
		h.fail(errRealFile)
	}
	if len(h.loan.linked) > 0 {
		log = t.applyLinkedWrites(log)
	}
	for fd := range min(int(s.DescriptorCount), len(t.fds), inproc.MaxDescriptors) {
		if offer, d := &s.Descriptors[fd], t.fds[fd].description; offer.Used && d != nil {
			t.absorbUse(d, offer)
		}
	}
	for i := range s.Watches[:min(s.WatchCount, inproc.MaxWatches)] {
		if s.Watches[i].Changed {
			t.absorbWatch(i, &s.Watches[i])
		}
	}
	prompt := h.outer + quantum
	if first := t.applyLog(log, -1, prompt); first != never {
		// The process was ahead of the event loop. None of the host's threads runs before this timer.
		log = bytes.Clone(log)
		h.at(min(first, h.now), func() { t.applyLog(log, prompt, never) })
	}
}

// applyLinkedWrites executes and delivers the writes to linked descriptors. It returns the log without them.
func (t *thread) applyLinkedWrites(log []byte) (rest []byte) {
	h := t.host
	h.loan.delivering = true
	rest = inproc.Filter(log, func(e inproc.Entry, data []byte) (keep bool) {
		if e.Call != unix.SYS_WRITE || !slices.Contains(h.loan.linked, int(e.FD)) {
			return true
		}
		t.apply(e, data)
		for i := 0; i < len(h.loan.packets); i++ { // acknowledgements join the queue
			h.net.Deliver(h.loan.packets[i])
		}
		h.loan.packets = h.loan.packets[:0]
		return false
	})
	h.loan.delivering = false
	return rest
}

func (t *thread) absorbUse(d *description, offer *inproc.Descriptor) {
	d.flags = d.flags&^unix.O_NONBLOCK | int(offer.Flags&unix.O_NONBLOCK)
	switch o := d.object.(type) {
	case *inetSocket, *pipeEnd:
		if offer.Taken == 0 {
			return
		}
		t.noteTransfer()
		m, err := o.read(int(offer.Taken), false)
		if t.host.fail(err); len(m.data) != int(offer.Taken) {
			t.host.fail(fmt.Errorf("a process read %d bytes from a stream that had %d", offer.Taken, len(m.data)))
		}
	case *timerfd:
		if offer.Wrote {
			o.timer.stop()
			o.count, o.canceled, o.timer.interval = 0, false, 0
			o.timer.arm(time.Duration(offer.Position))
		}
	case *openFile:
		if !d.writable() && offer.Position != o.position { // the logged writes advance a writable file
			t.noteTransfer()
			o.position = max(0, offer.Position)
		}
	case *eventfd:
		if offer.Wrote || offer.Taken > 0 {
			t.noteTransfer()
			o.count = uint64(offer.Position)
			o.notify(flagIf(offer.Wrote, unix.POLLIN) | flagIf(offer.Taken > 0, unix.POLLOUT))
		}
	}
}

// absorbWatch applies the registration at an index. Those beyond the described ones are new.
func (t *thread) absorbWatch(index int, w *inproc.Watch) {
	instance, target := t.descriptor(int(w.Epoll)), t.descriptor(int(w.FD))
	if instance == nil || target == nil {
		return
	}
	e, ok := instance.object.(*epoll)
	if !ok {
		return
	}
	var it *epollItem
	if described := t.host.loan.watches; index < len(described) {
		it = described[index]
	} else {
		it = &epollItem{fd: int(w.FD), target: target, source: target.common()}
		e.dropClosed()
		e.items = append(e.items, it)
	}
	if e.notify(unix.POLLIN); w.Removed {
		e.items = without(e.items, it)
		return
	}
	it.event = unix.EpollEvent{Events: w.Events, Fd: int32(w.Data), Pad: int32(w.Data >> 32)}
	if it.reported = it.wakeups(); w.Fresh {
		it.reported = 0
	}
}

// applyLog executes the logged calls of a span of time, and returns the time of the first one after it.
func (t *thread) applyLog(log []byte, after, until time.Duration) (next time.Duration) {
	for e, data := range inproc.Entries(log) {
		if e.At > until {
			return e.At
		}
		if e.At > after {
			t.apply(e, data)
		}
	}
	return never
}

// apply executes a logged call, which must succeed.
func (t *thread) apply(e inproc.Entry, data []byte) {
	d := t.descriptor(int(e.FD))
	if d == nil { // the process may have been killed since
		return
	}
	result := runCall(func() int64 {
		s, isSocket := d.object.(*inetSocket)
		switch {
		case e.Call == unix.SYS_WRITE:
			t.noteTransfer()
			if t.keepsOutput(d) {
				t.keepOutput(int(e.FD), data)
			}
			return t.applyWrite(d, e.Argument, data) - int64(len(data))
		case e.Call == unix.SYS_CLOSE:
			t.closeFD(int(e.FD))
			return 0
		case e.Call == unix.SYS_SHUTDOWN && isSocket:
			return status(s.shutdown(false, true))
		case e.Call == unix.SYS_SETSOCKOPT && isSocket:
			setOption(s, socketOption{int(e.Argument >> 32), int(uint32(e.Argument))}, bytes.Clone(data))
			return 0
		}
		return errno(unix.EINVAL)
	})
	if result != 0 {
		t.host.fail(fmt.Errorf("a %s call with %d bytes that had been acknowledged did not succeed in full (%d)",
			callName(uint64(e.Call)), len(data), result))
	}
}

func (t *thread) applyWrite(d *description, offset int64, data []byte) int64 {
	switch o := d.object.(type) {
	case *openFile:
		at := &offset
		if offset < 0 {
			at = &o.position
		}
		var count int64
		t.host.fs.WithOutcome(fileop.Succeed, func() { count = t.writeFile(o, data, at, d.flags) })
		return count
	case *inetSocket:
		if !o.Connected() { // the data is lost to a reset, which the next call reports
			return int64(len(data))
		}
		return int64(must(o.Write(data)))
	}
	return int64(must(d.write(&message{data: data})))
}

// noteTransfer records that the process has moved data, and so is not stuck in a loop of queries.
func (p *process) noteTransfer() { p.loops.add(-loopRefund, p.host.now, loopInterval) }
