//go:build linux && (amd64 || arm64)

package kernel

import (
	"encoding/binary"
	"maps"
	"math/bits"
	"net/netip"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/netstack"
	"raftsim/internal/linux/tracer"
)

// inetSocket adapts a TCP or UDP socket of the host's stack.
type inetSocket struct {
	socketBase
	*netstack.Socket
	// connection is set by describeConnection.
	connection *connection
}

func newInetSocket(b socketBase, inner *netstack.Socket) *inetSocket {
	s := &inetSocket{socketBase: b, Socket: inner}
	inner.Notify = func(c netstack.Change) {
		s.notify(flagIf(c&netstack.Readable != 0, unix.POLLIN) | flagIf(c&netstack.Writable != 0, unix.POLLOUT))
	}
	return s
}

func (s *inetSocket) decode(b []byte) netip.AddrPort {
	family := int(le.Uint16(b))
	ensure(family == s.family || family == unix.AF_INET && s.datagram(), unix.EAFNOSUPPORT)
	ensure(len(b) >= unix.SizeofSockaddrInet4, unix.EINVAL)
	addr := netip.AddrFrom4([4]byte(b[4:]))
	if family == unix.AF_INET6 {
		ensure(len(b) >= 24, unix.EINVAL)
		addr = netip.AddrFrom16([16]byte(b[8:])).Unmap()
	}
	return netip.AddrPortFrom(addr, binary.BigEndian.Uint16(b[2:]))
}

func encodeAddress(family int, a netip.AddrPort) []byte {
	port, addr := bits.ReverseBytes16(a.Port()), a.Addr().As16()
	if family == unix.AF_INET {
		return tracer.Bytes(&unix.RawSockaddrInet4{Family: unix.AF_INET, Port: port, Addr: [4]byte(addr[12:])})
	}
	return tracer.Bytes(&unix.RawSockaddrInet6{Family: unix.AF_INET6, Port: port, Addr: addr})
}

func (s *inetSocket) datagram() bool                  { return s.kind == unix.SOCK_DGRAM }
func (s *inetSocket) available() int                  { return s.Available() }
func (s *inetSocket) bind(address []byte) error       { return s.Bind(s.decode(address)) }
func (s *inetSocket) listen(backlog int) error        { return s.Listen(backlog) }
func (s *inetSocket) shutdown(read, write bool) error { return s.Shutdown(read, write) }
func (s *inetSocket) close()                          { s.Close() }

func (s *inetSocket) connect(address []byte) error {
	if s.datagram() && le.Uint16(address) == unix.AF_UNSPEC {
		s.Disconnect()
		return nil
	}
	s.connection = nil
	return s.Connect(s.decode(address))
}

func (s *inetSocket) accept() (socket, []byte, error) {
	inner, err := s.Accept()
	if err != nil {
		return nil, nil, err
	}
	b := s.socketBase
	b.listening, b.options = false, maps.Clone(b.options)
	return newInetSocket(b, inner), encodeAddress(s.family, inner.Remote()), nil
}

func (s *inetSocket) names() (local, peer []byte) {
	if s.Connected() {
		peer = encodeAddress(s.family, s.Remote())
	}
	return encodeAddress(s.family, s.Local()), peer
}

func (s *inetSocket) poll() uint32 {
	r := s.Ready()
	return flagIf(r.Read, unix.POLLIN) | flagIf(r.Write, unix.POLLOUT) | flagIf(r.ReadClosed, unix.POLLRDHUP) |
		flagIf(r.Closed, unix.POLLHUP) | flagIf(r.Error, unix.POLLERR)
}

func (s *inetSocket) read(n int, peek bool) (message, error) {
	if !s.datagram() {
		data, err := s.Read(n, peek)
		return message{data: data}, err
	}
	p, err := s.ReceiveFrom(peek)
	if err != nil {
		return message{}, err
	}
	return message{data: p.Data, address: encodeAddress(s.family, p.From)}, nil
}

func (s *inetSocket) write(m *message) (int, error) {
	if !s.datagram() {
		return s.Write(m.data)
	}
	var to netip.AddrPort
	if m.address != nil {
		to = s.decode(m.address)
	}
	return len(m.data), s.SendTo(m.data, to)
}

// sysCloseLingering is close, which waits for the peer's acknowledgements if SO_LINGER asks for that.
func sysCloseLingering(t *thread) int64 {
	d := t.fd(0)
	result := sysClose(t)
	s, ok := d.object.(*inetSocket)
	if !ok || d.refs > 0 || !s.Lingers() {
		return result
	}
	s.Notify = func(netstack.Change) { s.notify(unix.POLLOUT) }
	return t.await(&wait{
		deadline: t.deadline(s.Options().Linger),
		ready:    func() bool { return s.Info().Unacknowledged == 0 },
		finish:   succeed, interrupt: succeed,
	})
}
