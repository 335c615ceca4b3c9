//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"math"
	"time"

	"golang.org/x/sys/unix"
)

// This file implements Linux's native asynchronous I/O. A transfer takes effect when it is submitted, and completes at
// once unless it has to be synced.

// The opcodes and flags of an iocb, from linux/aio_abi.h.
const (
	aioRead, aioWrite, aioFsync, aioFdatasync = 0, 1, 2, 3
	aioReadv, aioWritev                       = 7, 8
	aioNotify                                 = 1

	// maxAIOEvents is the default of fs.aio-max-nr. Linux rounds a small context up to about a page of events.
	maxAIOEvents, minAIOEvents = 1 << 16, 126
)

type iocb struct {
	data           uint64
	_, rwFlags     uint32
	opcode         uint16
	_              int16
	fd             int32
	buffer, size   uint64
	offset         int64
	reserved       uint64
	flags, eventFD int32
}

type ioEvent struct {
	data, iocb uint64
	result, _  int64
}

// aioID identifies a context by its address. Contexts survive neither fork nor exec.
type aioID struct {
	memory  *addressSpace
	address uint64
}

type aioContext struct {
	capacity, inFlight int
	events             []ioEvent
}

func (t *thread) aioContext() *aioContext {
	c := t.host.aio[aioID{t.memory, t.args[0]}]
	ensure(c != nil, unix.EINVAL)
	return c
}

func sysIOSetup(t *thread) int64 {
	ensure(load[uint64](t, t.args[1]) == 0 && t.arg(0) > 0, unix.EINVAL)
	ensure(t.arg(0) <= maxAIOEvents, unix.EAGAIN)
	// libaio looks for a ring of events at the context's address. A page without the ring's magic number makes it call
	// io_getevents instead.
	const private = unix.MAP_PRIVATE | unix.MAP_ANONYMOUS
	address := t.tracee.Inject(unix.SYS_MMAP, 0, pageSize, unix.PROT_READ|unix.PROT_WRITE, private, math.MaxUint64, 0)
	if address < 0 {
		return address
	}
	store(t, t.args[1], address)
	t.host.aio[aioID{t.memory, uint64(address)}] = &aioContext{capacity: max(t.arg(0), minAIOEvents)}
	return 0
}

func sysIODestroy(t *thread) int64 {
	c := t.aioContext()
	delete(t.host.aio, aioID{t.memory, t.args[0]})
	return t.await(&wait{deadline: never, ready: func() bool { return c.inFlight == 0 }, finish: func() int64 {
		return t.tracee.Inject(unix.SYS_MUNMAP, t.args[0], pageSize)
	}})
}

// sysIOCancel fails as on Linux, where operations on files cannot be canceled.
func sysIOCancel(t *thread) int64 {
	load[iocb](t, t.args[1])
	return errno(unix.EINVAL)
}

func sysIOSubmit(t *thread) int64 {
	c, count := t.aioContext(), t.offset(1)
	for i := range count {
		result := runCall(func() int64 { return t.submit(c, load[uint64](t, t.args[2]+8*uint64(i))) })
		if result < 0 {
			return cmp.Or(i, result)
		}
	}
	return count
}

func (t *thread) submit(c *aioContext, address uint64) int64 {
	b := load[iocb](t, address)
	ensure(b.reserved == 0, unix.EINVAL)
	ensure(c.inFlight+len(c.events) < c.capacity, unix.EAGAIN)
	d := t.descriptor(int(b.fd))
	ensure(d != nil && d.flags&unix.O_PATH == 0, unix.EBADF)
	f, ok := d.object.(*openFile)
	if !ok {
		return t.unsupported(unix.EINVAL, "io_submit on a descriptor that is not a file")
	}
	var counter *eventfd
	if b.flags&aioNotify != 0 {
		notified := t.descriptor(int(b.eventFD))
		ensure(notified != nil, unix.EBADF)
		counter, ok = notified.object.(*eventfd)
		ensure(ok, unix.EINVAL)
	}
	result, sync := t.perform(&b, d, f)
	g := &syncGroup{host: t.host}
	g.done = func() {
		if sync {
			result = cmp.Or(f.syncStatus(g), result)
		}
		c.inFlight--
		c.events = append(c.events, ioEvent{data: b.data, iocb: address, result: result})
		if t.host.stirred = true; counter != nil {
			counter.count++
			counter.notify(unix.POLLIN)
		}
	}
	if sync {
		g.add(fileRange{f.inode, 0, f.inode.Size()})
	}
	if c.inFlight++; g.pending == 0 {
		g.done()
	}
	return 0
}

// perform returns the result of an operation, and whether a sync must follow. An invalid request aborts the call.
func (t *thread) perform(b *iocb, d *description, f *openFile) (result int64, sync bool) {
	v := buffers{{b.buffer, b.size}}
	switch b.opcode {
	case aioFsync, aioFdatasync:
		ensure(b.buffer == 0 && b.size == 0 && b.offset == 0 && b.rwFlags == 0, unix.EINVAL)
		return 0, true
	case aioReadv, aioWritev:
		v = loadSlice[iovec](t, b.buffer, int(min(b.size, math.MaxInt32)))
	case aioRead, aioWrite:
	default:
		panic(abort(-t.unsupported(unix.EINVAL, "io_submit with opcode %d", b.opcode)))
	}
	flags := withRWFlags(d.flags, int(b.rwFlags))
	ensure(b.offset >= 0, unix.EINVAL)
	if b.opcode == aioRead || b.opcode == aioReadv {
		ensure(d.readable(), unix.EBADF)
		return runCall(func() int64 { return t.readFile(f, v, &b.offset, flags) }), false
	}
	ensure(d.writable(), unix.EBADF)
	result = runCall(func() int64 { return t.writeBuffers(f, v, &b.offset, flags) })
	return result, result > 0 && flags&unix.O_DSYNC != 0
}

func sysIOGetevents(t *thread) int64 {
	c, least, most := t.aioContext(), t.offset(1), t.offset(2)
	ensure(least <= most, unix.EINVAL)
	timeout := never
	if t.args[4] != 0 {
		limit := load[unix.Timespec](t, t.args[4])
		timeout = time.Duration(max(0, min(limit.Sec, math.MaxInt32)))*time.Second + time.Duration(max(0, limit.Nsec))
	}
	collect := func() int64 {
		count := min(most, int64(len(c.events)))
		t.write(t.args[3], sliceBytes(c.events[:count]))
		c.events = c.events[count:]
		return count
	}
	return t.await(&wait{
		deadline:  t.deadline(timeout),
		ready:     func() bool { return int64(len(c.events)) >= least },
		finish:    collect,
		interrupt: func() int64 { return cmp.Or(collect(), interrupted()) },
	})
}
