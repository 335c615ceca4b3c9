//go:build linux && (amd64 || arm64)

package inproc

import (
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

// blocked answers a read that finds no data.
func (s *Shared) blocked(t *Thread, d *Descriptor, flags uint64) int64 {
	if d.Flags&syscall.O_NONBLOCK != 0 || flags&syscall.MSG_DONTWAIT != 0 {
		return -errAgain
	}
	return s.postpone(t)
}

func (s *Shared) receive(t *Thread, d *Descriptor, buffers []iovec, flags uint64) int64 {
	if d.Can&Readable == 0 || sizeOf(buffers) == 0 || s.InFlight && d.Can&Local != 0 {
		return unanswered
	}
	if d.Input == d.InputEnd {
		return s.blocked(t, d, flags)
	}
	next := d.Input
	for i := 0; i < len(buffers) && next < d.InputEnd; i++ {
		size := min(buffers[i].size, uint64(d.InputEnd-next))
		move(buffers[i].base, addressOf(&s.Inputs[next]), size)
		next += uint32(size)
	}
	count := next - d.Input
	d.Input, d.Taken, d.Used = next, d.Taken+count, true
	if d.Input == d.InputEnd {
		d.Ready &^= InputEvents
	}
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

// send logs a write. It never takes the last free byte, so the descriptor stays writable.
func (s *Shared) send(fd uint32, buffers []iovec, offset int64) int64 {
	d, size := &s.Descriptors[fd], sizeOf(buffers)
	peer := &s.Descriptors[d.Peer%MaxDescriptors]
	switch {
	case d.Can&Writable == 0 || size == 0 || size >= uint64(d.Space):
		return unanswered
	case d.Can&File != 0 && s.Now > s.Prompt || d.Mirror != 0 && offset < 0:
		return unanswered
	case d.Can&Linked != 0 && uint64(s.InputsUsed+peer.InputEnd-peer.Input)+size > inputSize:
		return unanswered
	}
	logged := s.LogUsed
	data := s.record(syscall.SYS_WRITE, fd, offset, buffers)
	if data == 0 {
		return unanswered
	}
	if s.AskToWrite && d.Can&File != 0 && !s.Granted {
		s.LogUsed, s.Request = logged, WriteRequest{fd, uint32(size)}
		return unanswered
	}
	s.Granted = false
	d.Space -= uint32(size)
	if d.Mirror != 0 {
		s.transferLater(syscall.SYS_PWRITE64, d, data, size, offset)
	}
	s.WroteFile = s.WroteFile || d.Can&File != 0
	if d.Can&Linked != 0 {
		s.deliver(peer, data, size)
		s.signal(uint32(d.Peer), false)
	}
	s.notePacket(d)
	if d.Flags&syscall.O_APPEND != 0 {
		d.Can &^= Positioned
	} else if offset < 0 {
		d.Position += int64(size)
	}
	return int64(size)
}

// notePacket records a call that may have sent a packet to this host.
func (s *Shared) notePacket(d *Descriptor) {
	if d.Can&Local != 0 {
		s.Horizon, s.InFlight = 0, true
	}
}

// deliver appends to a descriptor's input, which it first moves to the end of the inputs.
func (s *Shared) deliver(d *Descriptor, data, size uint64) {
	if unread := d.InputEnd - d.Input; d.InputEnd != s.InputsUsed {
		move(addressOf(&s.Inputs[s.InputsUsed]), addressOf(&s.Inputs[d.Input]), uint64(unread))
		d.Input, d.InputEnd = s.InputsUsed, s.InputsUsed+unread
	}
	move(addressOf(&s.Inputs[d.InputEnd]), data, size)
	d.InputEnd += uint32(size)
	s.InputsUsed = d.InputEnd
	d.Ready |= InputEvents
}

func (s *Shared) transferLater(call uint64, d *Descriptor, buffer, size uint64, offset int64) {
	t := &s.transfer
	t.call, t.fd, t.buffer, t.size, t.offset = call, uint64(d.Mirror), buffer, size, uint64(offset)
}

// maxCount bounds the values of a Counter that are handled here, so that it cannot overflow.
const maxCount = 1 << 60

func (s *Shared) readCounter(t *Thread, fd uint32, buffer, size uint64) int64 {
	d := &s.Descriptors[fd]
	if size < 8 {
		return unanswered
	}
	if d.Position == 0 {
		return s.blocked(t, d, 0)
	}
	*at[int64](buffer) = d.Position
	d.Position, d.Taken, d.Used = 0, 8, true
	d.Ready = OutputEvents
	s.signal(fd, true)
	return 8
}

func (s *Shared) writeCounter(fd uint32, buffer, size uint64) int64 {
	d := &s.Descriptors[fd]
	if size != 8 {
		return unanswered
	}
	value := *at[uint64](buffer)
	if value == 0 || value > maxCount || uint64(d.Position) > maxCount {
		return unanswered
	}
	d.Position, d.Used, d.Wrote = d.Position+int64(value), true, true
	d.Ready |= InputEvents
	s.signal(fd, false)
	return 8
}

func (s *Shared) readFile(d *Descriptor, buffer, size uint64) int64 {
	count := s.readFileAt(d, buffer, size, d.Position)
	if count > 0 {
		d.Position, d.Used = d.Position+count, true
	}
	return count
}

func (s *Shared) readFileAt(d *Descriptor, buffer, size uint64, offset int64) int64 {
	const pageSize, maxRead = 4096, 1 << 30
	if d.Can&Fixed == 0 || d.Can&Windowed == 0 && d.Mirror == 0 || offset < 0 {
		return unanswered
	}
	size = min(size, uint64(max(0, d.Size-offset)))
	switch {
	case size == 0:
	case size > maxRead:
		return unanswered
	case d.Can&Windowed != 0:
		move(buffer, addressOf(&s.Window[offset]), size)
	default:
		for next := buffer; next-buffer < size; next = next&^(pageSize-1) + pageSize {
			*at[byte](next) = 0 // the real call must not be the first to find a bad address
		}
		s.transferLater(syscall.SYS_PREAD64, d, buffer, size, offset)
	}
	return int64(size)
}
