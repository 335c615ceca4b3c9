//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
)

// unixCapacity is Linux's default socket buffer size.
const unixCapacity = 212992

type unixSocket struct {
	socketBase
	pid     int
	name    string // a path, or an abstract name with its leading NUL
	peer    *unixSocket
	backlog []*unixSocket
	inbox   []message
	queued  int
	full    *unixSocket   // the receiver that refused the last write
	writers []*unixSocket // to wake when the inbox has space

	readClosed, writeClosed, closed bool
}

func unixName(address []byte) string {
	ensure(le.Uint16(address) == unix.AF_UNIX, unix.EINVAL)
	name := string(address[2:])
	if i := strings.IndexByte(name, 0); i > 0 {
		return name[:i]
	}
	return name
}

func isAbstract(name string) bool { return name == "" || name[0] == 0 }

func (s *unixSocket) address() []byte {
	b := append(le.AppendUint16(nil, unix.AF_UNIX), s.name...)
	if !isAbstract(s.name) {
		b = append(b, 0)
	}
	return b
}

func (s *unixSocket) names() (local, peer []byte) {
	if s.peer != nil {
		peer = s.peer.address()
	}
	return s.address(), peer
}

func (s *unixSocket) bind(address []byte) error {
	h, name := s.host, unixName(address)
	ensure(s.name == "", unix.EINVAL)
	if name == "" {
		name = fmt.Sprintf("\x00%05x", h.newID())
	}
	if isAbstract(name) {
		ensure(h.abstractSockets[name] == nil || h.abstractSockets[name].closed, unix.EADDRINUSE)
		h.abstractSockets[name] = s
	} else {
		at := must(h.fs.ResolveEntry(h.current.cwd, name))
		ensure(at.Inode == nil, unix.EADDRINUSE)
		must(h.fs.Create(at, vfs.TypeSocket|0o777&^h.current.umask, "")).Tag = s
	}
	s.name = name
	return nil
}

func (s *unixSocket) find(address []byte) *unixSocket {
	name := unixName(address)
	target, ok := s.host.abstractSockets[name]
	if !isAbstract(name) {
		target, ok = must(s.host.current.lookup(name)).Tag.(*unixSocket)
	}
	ensure(ok && !target.closed, unix.ECONNREFUSED)
	ensure(target.kind == s.kind, unix.EPROTOTYPE)
	return target
}

func (s *unixSocket) listen(int) error {
	ensure(s.kind != unix.SOCK_DGRAM, unix.EOPNOTSUPP)
	ensure(s.name != "" && s.peer == nil, unix.EINVAL)
	return nil
}

func (s *unixSocket) connect(address []byte) error {
	target := s.find(address)
	if s.kind == unix.SOCK_DGRAM {
		s.peer = target
		return nil
	}
	ensure(s.peer == nil, unix.EISCONN)
	ensure(target.listening && !target.readClosed, unix.ECONNREFUSED)
	ensure(len(target.backlog) < maxBacklog, unix.EAGAIN)
	s.peer = &unixSocket{socketBase: socketBase{family: s.family, kind: s.kind}, pid: target.pid, name: target.name}
	s.peer.peer = s
	target.backlog = append(target.backlog, s.peer)
	target.notify(unix.POLLIN)
	s.notify(unix.POLLOUT)
	return nil
}

func (s *unixSocket) accept() (socket, []byte, error) {
	ensure(s.listening && !s.readClosed, unix.EINVAL)
	if len(s.backlog) == 0 {
		return nil, nil, unix.EAGAIN
	}
	conn := s.backlog[0]
	s.backlog = s.backlog[1:]
	return conn, conn.peer.address(), nil
}

func (s *unixSocket) available() int {
	if s.kind == unix.SOCK_DGRAM && len(s.inbox) > 0 {
		return len(s.inbox[0].data)
	}
	return s.queued
}

func (s *unixSocket) poll() uint32 {
	target := cmp.Or(s.peer, s.full)
	return flagIf(len(s.inbox)+len(s.backlog) > 0, unix.POLLIN) |
		flagIf(!s.listening && (target == nil || target.queued < unixCapacity || s.writeClosed), unix.POLLOUT) |
		flagIf(s.readClosed, unix.POLLIN|unix.POLLRDHUP) | flagIf(s.readClosed && s.writeClosed, unix.POLLHUP)
}

func (s *unixSocket) read(n int, peek bool) (m message, err error) {
	ensure(s.peer != nil || s.kind == unix.SOCK_DGRAM, unix.EINVAL)
	if len(s.inbox) == 0 && !s.readClosed {
		return m, unix.EAGAIN
	}
	for _, next := range s.inbox {
		size := len(next.data)
		if s.kind == unix.SOCK_STREAM {
			size = min(size, n-len(m.data))
		}
		m.data, m.address = append(m.data, next.data[:size]...), next.address
		if !peek {
			m.rights = next.rights
			s.consume(size)
		}
		if s.kind != unix.SOCK_STREAM || len(m.data) == n || len(next.rights) > 0 {
			break
		}
	}
	return m, nil
}

// consume removes bytes from the first message.
func (s *unixSocket) consume(n int) {
	first := &s.inbox[0]
	if first.data, first.rights = first.data[n:], nil; len(first.data) == 0 {
		s.inbox = s.inbox[1:]
	}
	if s.queued -= n; s.queued < unixCapacity {
		for _, writer := range s.writers {
			writer.notify(unix.POLLOUT)
		}
		s.writers = nil
	}
}

func (s *unixSocket) write(m *message) (int, error) {
	target, n := s.peer, len(m.data)
	if m.address != nil && s.kind == unix.SOCK_DGRAM {
		target = s.find(m.address)
	}
	switch {
	case target == nil:
		return 0, unix.ENOTCONN
	case s.writeClosed:
		return 0, unix.EPIPE
	case target.closed:
		return 0, unix.ECONNREFUSED
	case s.kind != unix.SOCK_STREAM && n > unixCapacity:
		return 0, unix.EMSGSIZE
	case s.kind == unix.SOCK_STREAM && n == 0:
		return 0, nil
	}
	if target.queued+n >= unixCapacity && !slices.Contains(target.writers, s) {
		target.writers = append(target.writers, s)
	}
	if target.queued >= unixCapacity {
		s.full = target
		return 0, unix.EAGAIN
	}
	sent := message{data: slices.Clone(m.data), rights: m.rights}
	if s.name != "" {
		sent.address = s.address()
	}
	for _, d := range sent.rights {
		d.refs++
	}
	target.inbox = append(target.inbox, sent)
	target.queued += n
	target.notify(unix.POLLIN)
	return n, nil
}

func (s *unixSocket) shutdown(read, write bool) error {
	s.closeDirections(read, write)
	return nil
}

func (s *unixSocket) closeDirections(read, write bool) {
	s.readClosed, s.writeClosed = s.readClosed || read, s.writeClosed || write
	s.notify(unix.POLLIN | unix.POLLOUT)
	if p := s.peer; p != nil && s.kind != unix.SOCK_DGRAM {
		p.readClosed, p.writeClosed = p.readClosed || write, p.writeClosed || read
		p.notify(unix.POLLIN | unix.POLLOUT)
	}
}

func (s *unixSocket) close() {
	s.closed = true
	s.closeDirections(true, true)
	for _, conn := range s.backlog {
		conn.close()
	}
	for _, m := range s.inbox {
		s.consume(len(m.data))
		releaseAll(m.rights)
	}
}
