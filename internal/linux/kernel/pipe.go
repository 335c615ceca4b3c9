//go:build linux && (amd64 || arm64)

package kernel

import (
	"bytes"
	"math"
	"slices"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
)

const pipeCapacity, pipeAtomic = 64 << 10, 4096

type pipe struct {
	data bytes.Buffer
	ends []*pipeEnd
	// readOpens and writeOpens count the ends ever opened.
	readOpens, writeOpens int
}

type pipeEnd struct {
	base
	pipe          *pipe
	reads, writes bool
}

func (p *pipe) open(reads, writes bool) *pipeEnd {
	e := &pipeEnd{pipe: p, reads: reads, writes: writes}
	if reads {
		p.readOpens++
	}
	if writes {
		p.writeOpens++
	}
	p.notify(0)
	p.ends = append(p.ends, e)
	return e
}

func (p *pipe) notify(events uint32) {
	for _, e := range p.ends {
		e.notify(events)
	}
}

func (p *pipe) push(b []byte) {
	p.data.Write(b)
	p.notify(unix.POLLIN)
}

// broken reports whether the opposite side has no open end.
func (e *pipeEnd) broken() bool {
	return !slices.ContainsFunc(e.pipe.ends, func(o *pipeEnd) bool { return e.reads && o.writes || e.writes && o.reads })
}

func (e *pipeEnd) available() int { return e.pipe.data.Len() }

func (e *pipeEnd) poll() uint32 {
	return flagIf(e.reads && e.available() > 0, unix.POLLIN) |
		flagIf(e.writes && e.available()+pipeAtomic <= pipeCapacity, unix.POLLOUT) |
		flagIf(e.reads && e.pipe.writeOpens > 0 && e.broken(), unix.POLLHUP) |
		flagIf(e.writes && e.broken(), unix.POLLERR)
}

func (e *pipeEnd) read(n int, peek bool) (message, error) {
	if e.available() == 0 && !e.broken() {
		return message{}, unix.EAGAIN
	}
	if peek {
		return message{data: e.pipe.data.Bytes()[:min(n, e.available())]}, nil
	}
	if e.available()+pipeAtomic > pipeCapacity {
		e.pipe.notify(unix.POLLOUT)
	}
	return message{data: e.pipe.data.Next(n)}, nil
}

func (e *pipeEnd) write(m *message) (int, error) {
	free := pipeCapacity - e.available()
	if e.broken() {
		return 0, unix.EPIPE
	}
	if free < min(len(m.data), pipeAtomic) {
		return 0, unix.EAGAIN
	}
	n := min(len(m.data), free)
	e.pipe.push(m.data[:n])
	return n, nil
}

func (e *pipeEnd) close() {
	p := e.pipe
	if p.ends = without(p.ends, e); len(p.ends) == 0 {
		*p = pipe{}
	}
	p.notify(unix.POLLIN | unix.POLLOUT)
}

func sysPipe2(t *thread) int64 {
	p := &pipe{}
	r := t.open(p.open(true, false), unix.O_RDONLY|t.arg(1))
	w := t.open(p.open(false, true), unix.O_WRONLY|t.arg(1))
	store(t, t.args[0], [2]int32{int32(r), int32(w)})
	return 0
}

// openFIFO opens a named pipe, which waits for the opposite side.
func (t *thread) openFIFO(n *vfs.Inode, flags int) int64 {
	p, ok := n.Tag.(*pipe)
	if !ok {
		p = &pipe{}
		n.Tag = p
	}
	e := p.open(flags&unix.O_WRONLY == 0, flags&unix.O_ACCMODE != 0)
	d := t.host.describeAt(n, e, flags)
	t.hold(d)
	ensure(e.reads || !d.nonblocking() || !e.broken(), unix.ENXIO)
	peers := &p.readOpens
	if e.reads {
		peers = &p.writeOpens
	}
	before := *peers
	return t.await(&wait{
		deadline:  never,
		ready:     func() bool { return d.nonblocking() || !e.broken() || *peers != before },
		finish:    func() int64 { return t.allocate(0, d, flags) },
		interrupt: restart,
	})
}

type eventfd struct {
	base
	count     uint64
	semaphore bool
}

func (e *eventfd) poll() uint32 {
	return flagIf(e.count > 0, unix.POLLIN) | flagIf(e.count < math.MaxUint64-1, unix.POLLOUT)
}

func (e *eventfd) read(n int, _ bool) (message, error) {
	ensure(n >= 8, unix.EINVAL)
	if e.count == 0 {
		return message{}, unix.EAGAIN
	}
	value := e.count
	if e.semaphore {
		value = 1
	}
	e.count -= value
	e.notify(unix.POLLOUT)
	return message{data: le.AppendUint64(nil, value)}, nil
}

func (e *eventfd) write(m *message) (int, error) {
	ensure(len(m.data) >= 8 && le.Uint64(m.data) != math.MaxUint64, unix.EINVAL)
	if le.Uint64(m.data) >= math.MaxUint64-e.count {
		return 0, unix.EAGAIN
	}
	e.count += le.Uint64(m.data)
	e.notify(unix.POLLIN)
	return 8, nil
}

func sysEventfd(t *thread) int64 {
	e := &eventfd{count: uint64(uint32(t.args[0])), semaphore: t.arg(1)&unix.EFD_SEMAPHORE != 0}
	return t.open(e, unix.O_RDWR|t.arg(1)&^unix.EFD_SEMAPHORE)
}
