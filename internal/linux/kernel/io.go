//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"errors"

	"golang.org/x/sys/unix"
)

// retry calls try until it returns anything but EAGAIN, waiting for the event in between. If the call may not block,
// times out or is interrupted, it returns the number of bytes in *progress, or an error if there are none.
func (t *thread) retry(d *description, event uint32, flags int, progress *int, try func() int64) int64 {
	partial := func(result int64) int64 {
		if result < 0 && *progress > 0 {
			return int64(*progress)
		}
		return result
	}
	result := try()
	if result != errno(unix.EAGAIN) || d.nonblocking() || flags&unix.MSG_DONTWAIT != 0 {
		return partial(result)
	}
	timeout := d.common().readTimeout
	if event == unix.POLLOUT {
		timeout = d.common().writeTimeout
	}
	w := &wait{deadline: t.deadline(cmp.Or(timeout, never))}
	w.ready = func() bool { return d.poll()&(event|unix.POLLHUP|unix.POLLERR) != 0 }
	w.finish = func() int64 {
		if result := try(); result != errno(unix.EAGAIN) || w.done(t.host.now) {
			return partial(result)
		}
		return t.await(w)
	}
	w.interrupt = func() int64 {
		if timeout != 0 {
			return partial(interrupted())
		}
		return partial(restartable)
	}
	t.hold(d)
	return t.await(w)
}

// receive reads into guest memory. extras, if set, sees each message that was read.
func (t *thread) receive(d *description, v buffers, flags int, extras func(*message)) int64 {
	ensure(d.readable(), unix.EBADF)
	size, done := v.size(), 0
	s, isSocket := d.object.(socket)
	_, isPipe := d.object.(*pipeEnd)
	stream, peek := isPipe || isSocket && s.info().kind == unix.SOCK_STREAM, flags&unix.MSG_PEEK != 0
	waitAll := stream && !peek && flags&unix.MSG_WAITALL != 0
	discard := stream && flags&unix.MSG_TRUNC != 0 && s.info().family != unix.AF_UNIX // TCP leaves the buffer alone
	return t.retry(d, unix.POLLIN, flags, &done, func() int64 {
		for {
			// A stream keeps its bytes if the buffer is bad, so it is consumed only after the copy.
			m, err := d.read(size-done, peek || stream)
			if err != nil {
				return status(err)
			}
			n := min(len(m.data), size-done)
			if !discard && !v.transfer(done, m.data[:n], t.tracee.Write) {
				releaseAll(m.rights)
				return errno(unix.EFAULT)
			}
			if stream && !peek {
				m = must(d.read(size-done, false))
			}
			if extras != nil {
				extras(&m)
			}
			releaseAll(m.rights)
			if flags&unix.MSG_TRUNC != 0 && !stream {
				return int64(len(m.data))
			}
			if done += n; !waitAll || n == 0 || done == size {
				return int64(done)
			}
		}
	})
}

// send writes from guest memory. m holds the address and rights, if any.
func (t *thread) send(d *description, v buffers, flags int, m message) int64 {
	ensure(d.writable(), unix.EBADF)
	size, done := v.size(), 0
	return t.retry(d, unix.POLLOUT, flags, &done, func() int64 {
		for {
			m.data = t.host.scratch(min(size-done, unixCapacity+1)) // enough to recognize an oversized datagram
			if !v.transfer(done, m.data, t.tracee.Read) {
				return errno(unix.EFAULT)
			}
			n, err := t.writeObject(d, &m, flags)
			if err != nil {
				return status(err)
			}
			if done += n; done == size {
				return int64(done)
			}
			m.rights = nil
		}
	})
}

func (t *thread) writeObject(d *description, m *message, flags int) (int, error) {
	n, err := d.write(m)
	if errors.Is(err, unix.EPIPE) && flags&unix.MSG_NOSIGNAL == 0 {
		t.signal(t, t.siginfo(int(unix.SIGPIPE), codeUser))
	}
	return n, err
}

// transferArgs decodes the arguments of the read and write families. at is nil without an explicit offset.
func (t *thread) transferArgs() (v buffers, at *int64) {
	switch t.call {
	case unix.SYS_READ, unix.SYS_WRITE, unix.SYS_PREAD64, unix.SYS_PWRITE64:
		v = buffers{{t.args[1], t.args[2]}}
	default:
		v = loadSlice[iovec](t, t.args[1], t.arg(2))
	}
	switch t.call {
	case unix.SYS_READ, unix.SYS_WRITE, unix.SYS_READV, unix.SYS_WRITEV:
		return v, nil
	case unix.SYS_PREADV2, unix.SYS_PWRITEV2:
		if int64(t.args[3]) == -1 {
			return v, nil
		}
	}
	ensure(t.fd(0).seekable(), unix.ESPIPE)
	return v, new(t.offset(3))
}

func sysRead(t *thread) int64 {
	d := t.fd(0)
	v, at := t.transferArgs()
	ensure(d.readable(), unix.EBADF)
	if f, ok := d.object.(*openFile); ok {
		return t.readFile(f, v, cmp.Or(at, &f.position), d.flags)
	}
	if v.size() == 0 {
		return 0
	}
	return t.receive(d, v, 0, nil)
}

func sysWrite(t *thread) int64 {
	d := t.fd(0)
	v, at := t.transferArgs()
	if t.keepsOutput(d) {
		data := t.host.scratch(min(v.size(), keptOutput))
		if v.transfer(0, data, t.tracee.Read) {
			t.keepOutput(t.arg(0), data)
		}
	}
	f, ok := d.object.(*openFile)
	if !ok {
		return t.send(d, v, 0, message{})
	}
	ensure(d.writable(), unix.EBADF)
	flags := d.flags
	if t.call == unix.SYS_PWRITEV2 {
		flags = withRWFlags(flags, t.arg(5))
	}
	at = cmp.Or(at, &f.position)
	before := *at
	count := t.writeBuffers(f, v, at, flags)
	return t.finishWrite(f, count, *at, flags, func() { *at = before })
}

// withRWFlags adds the RWF_* flags of one transfer to a description's flags.
func withRWFlags(flags, rwFlags int) int {
	const known = unix.RWF_HIPRI | unix.RWF_DSYNC | unix.RWF_SYNC | unix.RWF_NOWAIT | unix.RWF_APPEND
	ensure(rwFlags&^known == 0, unix.EOPNOTSUPP)
	flags |= int(flagIf(rwFlags&(unix.RWF_DSYNC|unix.RWF_SYNC) != 0, unix.O_DSYNC))
	return flags | int(flagIf(rwFlags&unix.RWF_APPEND != 0, unix.O_APPEND))
}

func sysSendfile(t *thread) int64 {
	out, in := t.fd(0), objectAt[*openFile](t, 1, unix.EINVAL)
	ensure(out.writable() && t.fd(1).readable(), unix.EBADF)
	at := &in.position
	if t.args[2] != 0 {
		at = new(load[int64](t, t.args[2]))
		ensure(*at >= 0, unix.EINVAL)
	}
	size := int(max(0, min(int64(min(t.args[3], maxTransfer)), in.inode.Size()-*at)))
	advance := func(n int) {
		*at += int64(n)
		store(t, t.args[2], *at)
	}
	if f, ok := out.object.(*openFile); ok {
		ensure(out.flags&unix.O_APPEND == 0, unix.EINVAL)
		count := t.writeFile(f, in.readAt(size, *at), &f.position, out.flags)
		advance(int(count))
		return t.finishWrite(f, count, f.position, out.flags, func() {
			f.position -= count
			advance(-int(count))
		})
	}
	done := 0
	return t.retry(out, unix.POLLOUT, 0, &done, func() int64 {
		for done < size && *at < in.inode.Size() {
			n, err := t.writeObject(out, &message{data: in.readAt(min(size-done, pipeCapacity), *at)}, 0)
			if err != nil {
				return status(err)
			}
			advance(n)
			done += n
		}
		return int64(done)
	})
}

func releaseAll(list []*description) {
	for _, d := range list {
		d.release()
	}
}
