//go:build linux && amd64

package inproc

import (
	"io"
	"syscall"
	"unsafe"
)

// maxVector bounds the buffers of one transfer.
const maxVector = 64

type iovec struct{ base, size uint64 }

type msghdr struct {
	name, _        uint64
	vector, count  uint64
	_, controlSize uint64
	flags          uint32
}

// answerFor executes a call whose first argument is a described descriptor.
func (s *Shared) answerFor(t *Thread, c *Context, fd uint32) int64 {
	const harmless = syscall.MSG_DONTWAIT | syscall.MSG_NOSIGNAL
	d := &s.Descriptors[fd]
	socket, single := d.Can&Socket != 0, [1]iovec{{c.SI, c.DX}}
	switch c.Call {
	case syscall.SYS_READ:
		if d.Can&Windowed != 0 {
			return s.readFile(d, c.SI, c.DX)
		}
		return s.receive(t, d, single[:], 0)
	case syscall.SYS_PREAD64:
		return s.readWindow(d, c.SI, c.DX, int64(c.R10))
	case syscall.SYS_READV:
		return s.receive(t, d, vectorAt(c.SI, c.DX), 0)
	case syscall.SYS_RECVFROM:
		if socket && uint32(c.R10)&^harmless == 0 && c.R8 == 0 {
			return s.receive(t, d, single[:], c.R10)
		}
	case syscall.SYS_RECVMSG:
		if socket && uint32(c.DX)&^harmless == 0 {
			return s.receiveMessage(t, d, at[msghdr](c.SI), c.DX)
		}
	case syscall.SYS_WRITE:
		return s.send(fd, single[:], -1)
	case syscall.SYS_PWRITE64:
		if d.Can&File != 0 && c.R10 < 1<<40 {
			return s.send(fd, single[:], int64(c.R10))
		}
	case syscall.SYS_WRITEV:
		return s.send(fd, vectorAt(c.SI, c.DX), -1)
	case syscall.SYS_SENDTO:
		if socket && uint32(c.R10)&^harmless == 0 && c.R8 == 0 {
			return s.send(fd, single[:], -1)
		}
	case syscall.SYS_SENDMSG:
		if m := at[msghdr](c.SI); socket && uint32(c.DX)&^harmless == 0 && m.name == 0 && m.controlSize == 0 {
			return s.send(fd, vectorAt(m.vector, m.count), -1)
		}
	default:
		return s.inspect(c, d)
	}
	return unanswered
}

// inspect executes the calls that transfer no data.
func (s *Shared) inspect(c *Context, d *Descriptor) int64 {
	const emptyPath, syncFlags = 0x1000, 7
	switch c.Call {
	case syscall.SYS_LSEEK:
		return d.seek(int64(c.SI), uint32(c.DX))
	case syscall.SYS_FSTAT:
		return s.status(d, c.SI)
	case syscall.SYS_NEWFSTATAT:
		if uint32(c.R10) == emptyPath && c.SI != 0 && *at[byte](c.SI) == 0 {
			return s.status(d, c.DX)
		}
	case syscall.SYS_IOCTL:
		if d.Can&File != 0 && uint32(c.SI) == syscall.TCGETS {
			return -errNoTerminal
		}
	case syscall.SYS_SYNC_FILE_RANGE:
		if d.Can&File != 0 && uint32(c.R10)&^syncFlags == 0 && c.SI|c.DX < 1<<62 {
			return 0
		}
	case syscall.SYS_CLOSE:
		if d.Can&Fixed != 0 {
			d.Can, d.Used, d.Closed = 0, true, true
			return 0
		}
	case syscall.SYS_GETSOCKOPT:
		asksError := uint32(c.SI) == syscall.SOL_SOCKET && uint32(c.DX) == syscall.SO_ERROR
		if d.Can&Socket != 0 && asksError && c.R10 != 0 && *at[uint32](c.R8) == 4 {
			*at[uint32](c.R10) = 0
			return 0
		}
	}
	return unanswered
}

// vectorAt returns nil for an array that is too long.
func vectorAt(address, count uint64) []iovec {
	if count == 0 || count > maxVector {
		return nil
	}
	return at[[maxVector]iovec](address)[:count]
}

// sizeOf returns the total size of the buffers, or 0 if it is unusually large.
func sizeOf(buffers []iovec) (size uint64) {
	for i := range buffers {
		if buffers[i].size > 1<<30 {
			return 0
		}
		size += buffers[i].size
	}
	return size
}

func addressOf(b *byte) uint64 { return uint64(uintptr(unsafe.Pointer(b))) }

// move stands in for copy, which would call the runtime.
func move(to, from, size uint64) {
	for ; size >= 32; to, from, size = to+32, from+32, size-32 {
		a, b := at[[2][16]byte](to), at[[2][16]byte](from)
		a[0], a[1] = b[0], b[1]
	}
	for ; size > 0; to, from, size = to+1, from+1, size-1 {
		*at[byte](to) = *at[byte](from)
	}
}

func (s *Shared) receive(t *Thread, d *Descriptor, buffers []iovec, flags uint64) int64 {
	switch {
	case d.Can&Readable == 0 || sizeOf(buffers) == 0 || s.InFlight && d.Can&Local != 0:
		return unanswered
	case d.Input < d.InputEnd:
	case d.Can&Nonblocking != 0 || flags&syscall.MSG_DONTWAIT != 0:
		return -errAgain
	default:
		return s.postpone(t)
	}
	next := d.Input
	for i := 0; i < len(buffers) && next < d.InputEnd; i++ {
		size := min(buffers[i].size, uint64(d.InputEnd-next))
		move(buffers[i].base, addressOf(&s.Inputs[next]), size)
		next += uint32(size)
	}
	count := next - d.Input
	d.Input, d.Taken, d.Used = next, d.Taken+count, true
	return int64(count)
}

func (s *Shared) receiveMessage(t *Thread, d *Descriptor, m *msghdr, flags uint64) int64 {
	if m.name != 0 {
		return unanswered
	}
	if d.Input < d.InputEnd {
		m.controlSize, m.flags = 0, 0
	}
	return s.receive(t, d, vectorAt(m.vector, m.count), flags)
}

// send appends a write to the log.
func (s *Shared) send(fd uint32, buffers []iovec, offset int64) int64 {
	d, size := &s.Descriptors[fd], sizeOf(buffers)
	end := uint64(s.LogUsed+writeHeader) + (size+7)&^7
	if d.Can&Writable == 0 || size == 0 || size > uint64(d.Space) || end > logSize {
		return unanswered
	}
	if d.Can&File != 0 && s.Now > s.Prompt || d.Mirror != 0 && offset < 0 {
		return unanswered
	}
	header := addressOf(&s.Log[s.LogUsed])
	next := header + uint64(writeHeader)
	for i := range buffers {
		move(next, buffers[i].base, buffers[i].size)
		next += buffers[i].size
	}
	w := at[Write](header)
	w.At, w.Offset, w.FD, w.Size = s.Now, offset, fd, uint32(size)
	s.LogUsed, d.Space = uint32(end), d.Space-uint32(size)
	if d.Mirror != 0 {
		m := &s.mirrored
		m[0], m[1], m[2], m[3] = uint64(d.Mirror), header+uint64(writeHeader), size, uint64(offset)
	}
	s.WroteFile = s.WroteFile || d.Can&File != 0
	if d.Can&Local != 0 {
		s.Horizon, s.InFlight = 0, true
	}
	if d.Can&Appending != 0 {
		d.Can &^= Positioned
	} else if offset < 0 {
		d.Position += int64(size)
	}
	return int64(size)
}

func (d *Descriptor) seek(offset int64, whence uint32) int64 {
	if whence == io.SeekCurrent {
		offset += d.Position
	}
	if d.Can&Positioned == 0 || whence > io.SeekCurrent || offset < 0 || offset != d.Position && d.Can&Fixed == 0 {
		return unanswered
	}
	if offset != d.Position {
		d.Position, d.Used = offset, true
	}
	return offset
}

func (s *Shared) status(d *Descriptor, result uint64) int64 {
	if d.Can&Described == 0 || s.WroteFile || result == 0 {
		return unanswered
	}
	*at[Status](result) = s.Status
	return 0
}

func (s *Shared) readFile(d *Descriptor, buffer, size uint64) int64 {
	count := s.readWindow(d, buffer, size, d.Position)
	if count > 0 {
		d.Position, d.Used = d.Position+count, true
	}
	return count
}

func (s *Shared) readWindow(d *Descriptor, buffer, size uint64, offset int64) int64 {
	w := &s.Window
	if d.Can&Windowed == 0 || offset < 0 {
		return unanswered
	}
	size = min(size, uint64(max(0, w.Size-offset)))
	if size == 0 {
		return 0
	}
	if offset < w.Start || offset+int64(size) > w.End {
		return unanswered
	}
	move(buffer, addressOf(&w.Data[offset-w.Start]), size)
	return int64(size)
}
