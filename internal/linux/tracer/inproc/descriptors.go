//go:build linux && (amd64 || arm64)

package inproc

import (
	"io"
	"syscall"
)

// answerFor executes a call whose first argument is a described descriptor.
func (s *Shared) answerFor(t *Thread, c *Context, fd uint32) int64 {
	const harmless = syscall.MSG_DONTWAIT | syscall.MSG_NOSIGNAL
	d := &s.Descriptors[fd]
	socket, single := d.Can&Connected != 0, [1]iovec{{c.Arg(1), c.Arg(2)}}
	switch c.Call {
	case syscall.SYS_READ:
		if d.Can&File != 0 {
			return s.readFile(d, c.Arg(1), c.Arg(2))
		}
		if d.Can&Counter != 0 {
			return s.readCounter(t, fd, c.Arg(1), c.Arg(2))
		}
		return s.receive(t, d, single[:], 0)
	case syscall.SYS_PREAD64:
		return s.readFileAt(d, c.Arg(1), c.Arg(2), int64(c.Arg(3)))
	case syscall.SYS_READV:
		return s.receive(t, d, vectorAt(c.Arg(1), c.Arg(2)), 0)
	case syscall.SYS_RECVFROM:
		if socket && uint32(c.Arg(3))&^harmless == 0 && c.Arg(4) == 0 {
			return s.receive(t, d, single[:], c.Arg(3))
		}
	case syscall.SYS_RECVMSG:
		if socket && uint32(c.Arg(2))&^harmless == 0 {
			return s.receiveMessage(t, d, at[msghdr](c.Arg(1)), c.Arg(2))
		}
	case syscall.SYS_WRITE:
		if d.Can&Counter != 0 {
			return s.writeCounter(fd, c.Arg(1), c.Arg(2))
		}
		return s.send(fd, single[:], -1)
	case syscall.SYS_PWRITE64:
		if d.Can&File != 0 && c.Arg(3) < 1<<40 {
			return s.send(fd, single[:], int64(c.Arg(3)))
		}
	case syscall.SYS_WRITEV:
		return s.send(fd, vectorAt(c.Arg(1), c.Arg(2)), -1)
	case syscall.SYS_SENDTO:
		if socket && uint32(c.Arg(3))&^harmless == 0 && c.Arg(4) == 0 {
			return s.send(fd, single[:], -1)
		}
	case syscall.SYS_SENDMSG:
		if m := at[msghdr](c.Arg(1)); socket && uint32(c.Arg(2))&^harmless == 0 && m.name == 0 && m.controlSize == 0 {
			return s.send(fd, vectorAt(m.vector, m.count), -1)
		}
	default:
		return s.inspect(c, fd)
	}
	return unanswered
}

// inspect executes the calls that transfer no data.
func (s *Shared) inspect(c *Context, fd uint32) int64 {
	const emptyPath, syncFlags = 0x1000, 7
	d := &s.Descriptors[fd]
	switch c.Call {
	case syscall.SYS_LSEEK:
		return d.seek(int64(c.Arg(1)), uint32(c.Arg(2)))
	case syscall.SYS_FSTAT:
		return s.status(d, c.Arg(1))
	case sysFstatat:
		if uint32(c.Arg(3)) == emptyPath && c.Arg(1) != 0 && *at[byte](c.Arg(1)) == 0 {
			return s.status(d, c.Arg(2))
		}
	case syscall.SYS_IOCTL:
		if d.Can&File != 0 && uint32(c.Arg(1)) == syscall.TCGETS {
			return -errNoTerminal
		}
	case syscall.SYS_SYNC_FILE_RANGE:
		if d.Can&File != 0 && uint32(c.Arg(3))&^syncFlags == 0 && c.Arg(1)|c.Arg(2) < 1<<62 {
			return 0
		}
	case syscall.SYS_CLOSE:
		return s.close(fd)
	case syscall.SYS_ACCEPT, syscall.SYS_ACCEPT4:
		if d.Can&Listening != 0 && d.Ready == 0 && d.Flags&syscall.O_NONBLOCK != 0 && !s.InFlight {
			return -errAgain
		}
	case syscall.SYS_TIMERFD_SETTIME:
		if d.Can&Timer != 0 && uint32(c.Arg(1)) == 0 && c.Arg(3) == 0 {
			return s.setTimer(d, c.Arg(2))
		}
	case syscall.SYS_SHUTDOWN:
		return s.shutdown(fd, uint32(c.Arg(1)))
	case syscall.SYS_FCNTL:
		return d.control(uint32(c.Arg(1)), uint32(c.Arg(2)))
	case syscall.SYS_SETSOCKOPT:
		return s.setOption(fd, uint32(c.Arg(1)), uint32(c.Arg(2)), c.Arg(3), uint32(c.Arg(4)))
	case syscall.SYS_GETSOCKNAME:
		return d.name(&s.Names[fd].Local, c.Arg(1), c.Arg(2))
	case syscall.SYS_GETPEERNAME:
		return d.name(&s.Names[fd].Peer, c.Arg(1), c.Arg(2))
	case syscall.SYS_GETSOCKOPT:
		asksError := uint32(c.Arg(1)) == syscall.SOL_SOCKET && uint32(c.Arg(2)) == syscall.SO_ERROR
		if d.Can&Connected != 0 && asksError && c.Arg(3) != 0 && *at[uint32](c.Arg(4)) == 4 {
			*at[uint32](c.Arg(3)) = 0
			return 0
		}
	}
	return unanswered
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

func (d *Descriptor) control(command, argument uint32) int64 {
	const others = syscall.O_APPEND | syscall.O_DIRECT | syscall.O_NOATIME
	switch {
	case d.Can&Flagged == 0:
	case command == syscall.F_GETFL:
		return int64(d.Flags)
	case command == syscall.F_SETFL && (argument^d.Flags)&others == 0:
		d.Flags, d.Used = d.Flags&^syscall.O_NONBLOCK|argument&syscall.O_NONBLOCK, true
		return 0
	}
	return unanswered
}

// close must not be ahead of the event loop, because the kernel model looks at the process's next calls at once.
func (s *Shared) close(fd uint32) int64 {
	d := &s.Descriptors[fd]
	if d.Can&Closable == 0 || s.Now > s.Prompt || s.record(syscall.SYS_CLOSE, fd, 0, nil) == 0 {
		return unanswered
	}
	s.notePacket(d)
	s.noteSignal() // the file's locks are released
	d.Can, d.Ready = 0, 0
	return 0
}

func (s *Shared) shutdown(fd, how uint32) int64 {
	d := &s.Descriptors[fd]
	if d.Can&(Connected|Linked) != Connected || how != syscall.SHUT_WR || s.Now > s.Prompt || s.awaitsEdge(fd) ||
		s.record(syscall.SYS_SHUTDOWN, fd, 0, nil) == 0 {
		return unanswered
	}
	s.notePacket(d)
	d.Can &^= Connected | Writable
	return 0
}

// setOption logs the options that programs commonly turn on, or set to a positive number. That cannot fail.
func (s *Shared) setOption(fd, level, name uint32, value uint64, size uint32) int64 {
	const socket, tcp = syscall.SOL_SOCKET << 32, syscall.IPPROTO_TCP << 32
	option := int64(level)<<32 | int64(name)
	common := option == socket|syscall.SO_KEEPALIVE || option == socket|syscall.SO_REUSEADDR ||
		option == tcp|syscall.TCP_NODELAY || option >= tcp|syscall.TCP_KEEPIDLE && option <= tcp|syscall.TCP_KEEPCNT
	d, data := &s.Descriptors[fd], [1]iovec{{value, 4}}
	if d.Can&TCP == 0 || !common || size != 4 || *at[int32](value) <= 0 ||
		s.record(syscall.SYS_SETSOCKOPT, fd, option, data[:]) == 0 {
		return unanswered
	}
	if name == syscall.TCP_NODELAY { // releases data that Nagle's algorithm has held back
		s.notePacket(d)
	}
	return 0
}

// setTimer arms a timer to expire once, after a relative time, or disarms it. setting is a struct itimerspec.
func (s *Shared) setTimer(d *Descriptor, setting uint64) int64 {
	const timespecSize = 16
	if relative(setting) != 0 {
		return unanswered
	}
	value, expiry := relative(setting+timespecSize), Never
	if value == invalid {
		return unanswered
	}
	if value > 0 {
		expiry = s.Now + value
	}
	d.Position, d.Ready, d.Used, d.Wrote = int64(expiry), 0, true, true
	s.Horizon = min(s.Horizon, expiry)
	return 0
}

func (d *Descriptor) name(address *Address, buffer, capacity uint64) int64 {
	if d.Can&Connected == 0 || buffer == 0 || *at[int32](capacity) < int32(address.Size) {
		return unanswered
	}
	move(buffer, addressOf(&address.Bytes[0]), uint64(address.Size))
	*at[uint32](capacity) = address.Size
	return 0
}
