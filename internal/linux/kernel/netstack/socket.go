package netstack

import (
	"cmp"
	"net/netip"
	"slices"
	"syscall"
	"time"
)

// BufferSize is the greatest capacity of a socket's send and receive buffers.
const BufferSize = 1 << 20

// Options are the socket options that affect the model. Accepted sockets inherit them.
type Options struct {
	ReuseAddr, ReusePort, V6Only bool
	NoDelay                      bool
	// SendBuffer and ReceiveBuffer, unless zero, fix the sizes of the buffers.
	SendBuffer, ReceiveBuffer int
	// Linger, unless zero, is how long the owner waits in close until all data is acknowledged.
	Linger time.Duration
	// ResetOnClose is SO_LINGER with a timeout of zero.
	ResetOnClose           bool
	KeepAlive              bool
	KeepIdle, KeepInterval time.Duration
	KeepCount              int
	// UserTimeout, unless zero, bounds how long data or keepalives may go unacknowledged.
	UserTimeout time.Duration
}

type state uint8

const (
	idle state = iota
	listening
	synSent
	synReceived
	established
	finished
)

// Socket is a TCP or UDP endpoint.
type Socket struct {
	// Notify, if set, is called when the socket's readiness may have changed. It must not call into the stack.
	Notify func(Change)

	flow
	stream
	stack   *Stack
	options Options
	boundTo netip.AddrPort // local before Connect narrowed it
	udp     bool
	state   state
	err     error // reported once

	backlog  int
	accepted []*Socket
	listener *Socket

	datagrams     []*Packet
	datagramBytes int
}

// TCP creates a TCP socket.
func (n *Stack) TCP() *Socket {
	return &Socket{stack: n, options: Options{KeepIdle: 2 * time.Hour, KeepInterval: 75 * time.Second, KeepCount: 9}}
}

// UDP creates a UDP socket.
func (n *Stack) UDP() *Socket { return &Socket{stack: n, udp: true} }

// Options returns the current options.
func (s *Socket) Options() Options { return s.options }

// Lingers reports whether the owner's close waits for acknowledgements.
func (s *Socket) Lingers() bool { return s.options.Linger != 0 }

// SetOptions replaces the options.
func (s *Socket) SetOptions(o Options) {
	full := s.space() == 0
	s.options = o
	s.armKeepalive()
	if s.Connected() && !s.udp {
		s.transmit()
	}
	if full && s.space() > 0 {
		s.notify(Writable)
	}
}

// Local returns the bound address, which is invalid if there is none.
func (s *Socket) Local() netip.AddrPort { return s.local }

// Remote returns the peer's address, which is invalid if there is none.
func (s *Socket) Remote() netip.AddrPort { return s.remote }

// Listening reports whether the socket accepts connections.
func (s *Socket) Listening() bool { return s.state == listening }

// Buffers returns the unread bytes and the free space for writes. ok reports whether the socket is a TCP connection
// that is open in both directions.
func (s *Socket) Buffers() (unread []byte, space int, ok bool) {
	return s.in.Bytes(), s.space(), s.Connected() && !s.udp && !s.readClosed && !s.writeClosed
}

// Connected reports whether the socket has a peer now.
func (s *Socket) Connected() bool { return s.state == established }

// TakeError returns and clears the pending error.
func (s *Socket) TakeError() error {
	err := s.err
	s.err = nil
	return err
}

// Readiness is a socket's state as poll reports it.
type Readiness struct{ Read, Write, ReadClosed, Closed, Error bool }

// Ready returns the socket's readiness.
func (s *Socket) Ready() Readiness {
	r := Readiness{Error: s.err != nil}
	switch {
	case s.udp:
		r.Read, r.Write = len(s.datagrams) > 0, true
	case s.state == listening:
		r.Read = len(s.accepted) > 0
	case s.state == idle:
		r.Write, r.Closed = true, true
	case s.state >= established:
		r.Read = s.in.Len() > 0 || s.readClosed
		r.Write = s.space() > 0 || s.writeClosed
		r.ReadClosed, r.Closed = s.readClosed, s.readClosed && s.writeClosed
	}
	return r
}

// Available returns the size of the next read.
func (s *Socket) Available() int {
	if len(s.datagrams) > 0 {
		return len(s.datagrams[0].Data)
	}
	return s.in.Len()
}

func (s *Socket) notify(c Change) {
	if s.Notify != nil {
		s.Notify(c)
	}
}

// covers reports whether the bound address includes a.
func (s *Socket) covers(a netip.Addr) bool {
	own := s.local.Addr()
	return own == a || own.IsUnspecified() && (own.Is4() == a.Is4() || own.Is6() && !s.options.V6Only)
}

func (s *Socket) conflicts(other *Socket) bool {
	switch {
	case s == other || s.udp != other.udp || s.options.ReusePort && other.options.ReusePort:
		return false
	case s.options.ReuseAddr && other.options.ReuseAddr && !other.Listening():
		return false
	}
	return s.covers(other.local.Addr()) || other.covers(s.local.Addr())
}

// conflictsWithConnection reports whether a connection holds the socket's port. The end that closed first still does
// in TIME_WAIT.
func (s *Socket) conflictsWithConnection() bool {
	// determinism: the result does not depend on the order
	for f, other := range s.stack.flows {
		if f.local.Port() == s.local.Port() && (other.state != finished || other.closedFirst) && s.conflicts(other) {
			return true
		}
	}
	return false
}

// Bind sets the local address. Port 0 selects a free port.
func (s *Socket) Bind(a netip.AddrPort) error {
	n := s.stack
	if s.local.IsValid() {
		return syscall.EINVAL
	}
	if !a.Addr().IsUnspecified() && !n.IsLocal(a.Addr()) {
		return syscall.EADDRNOTAVAIL
	}
	chosen := a.Port() == 0
	if chosen {
		port, err := n.freePort()
		if err != nil {
			return err
		}
		a = netip.AddrPortFrom(a.Addr(), port)
	}
	s.local = a
	if slices.ContainsFunc(n.bound[a.Port()], s.conflicts) || !chosen && s.conflictsWithConnection() {
		s.local = netip.AddrPort{}
		return syscall.EADDRINUSE
	}
	s.boundTo = a
	n.bound[a.Port()] = append(n.bound[a.Port()], s)
	return nil
}

func (s *Socket) ensureBound() error {
	if s.local.IsValid() {
		return nil
	}
	return s.Bind(netip.AddrPortFrom(netip.IPv6Unspecified(), 0))
}

func (s *Socket) unbind() {
	bound, port := s.stack.bound, s.local.Port()
	bound[port] = slices.DeleteFunc(bound[port], func(other *Socket) bool { return other == s })
	if len(bound[port]) == 0 {
		delete(bound, port)
	}
}

// route chooses the addresses of packets to a destination.
func (s *Socket) route(to netip.AddrPort) (flow, error) {
	switch a := to.Addr(); {
	case a == netip.IPv4Unspecified():
		to = netip.AddrPortFrom(loopback, to.Port())
	case a == netip.IPv6Unspecified():
		to = netip.AddrPortFrom(netip.IPv6Loopback(), to.Port())
	case a.Is6() && !a.IsLoopback():
		return flow{}, syscall.ENETUNREACH
	}
	if err := s.ensureBound(); err != nil {
		return flow{}, err
	}
	from, to := s.local.Addr(), s.stack.forward(to, s.udp)
	switch local := s.stack.IsLocal(to.Addr()); {
	case !local && !slices.Contains(s.stack.ExtraAddrs, from):
		from = s.stack.addr
	case local && from.IsUnspecified():
		from = to.Addr()
	}
	return flow{netip.AddrPortFrom(from, s.local.Port()), to}, nil
}

// Listen starts to accept connections.
func (s *Socket) Listen(backlog int) error {
	if s.udp {
		return syscall.EOPNOTSUPP
	}
	if s.state > listening {
		return syscall.EINVAL
	}
	if err := s.ensureBound(); err != nil {
		return err
	}
	if slices.ContainsFunc(s.stack.bound[s.local.Port()], s.conflicts) {
		return syscall.EADDRINUSE
	}
	s.state, s.backlog = listening, backlog
	return nil
}

// Accept returns the oldest established connection.
func (s *Socket) Accept() (*Socket, error) {
	if !s.Listening() {
		return nil, syscall.EINVAL
	}
	if len(s.accepted) == 0 {
		return nil, syscall.EAGAIN
	}
	c := s.accepted[0]
	s.accepted = s.accepted[1:]
	return c, nil
}

// Connect sets the peer. For TCP it starts the handshake and returns EINPROGRESS; a later call returns the outcome.
func (s *Socket) Connect(to netip.AddrPort) error {
	switch {
	case s.udp || s.state == idle:
	case s.state == synSent:
		return syscall.EALREADY
	case !s.connectPending:
		return syscall.EISCONN
	case s.state == finished:
		s.stopTap()
		s.state, s.flow, s.stream = idle, flow{local: s.boundTo}, stream{}
		return cmp.Or[error](s.TakeError(), syscall.ECONNABORTED)
	default:
		s.connectPending = false
		return nil
	}
	f, err := s.route(to)
	if err != nil {
		return err
	}
	if s.udp {
		s.flow, s.state = f, established
		return nil
	}
	if s.stack.flows[f] != nil {
		return syscall.EADDRNOTAVAIL
	}
	s.stack.serial++
	s.connectPending = true
	s.open(f, synSent, connID{client: s.stack.serial})
	s.reportDial(DialTap.Dialing)
	return syscall.EINPROGRESS
}

// Shutdown closes one or both directions.
func (s *Socket) Shutdown(read, write bool) error {
	switch s.state {
	case listening:
		if read {
			s.stopListening()
		}
	case synSent:
		s.finish(syscall.ECONNRESET)
	case established:
		s.readClosed = s.readClosed || read
		s.writeClosed = s.writeClosed || write
		if !s.udp {
			s.transmit()
		}
	default:
		return syscall.ENOTCONN
	}
	s.notify(Readable | Writable)
	return nil
}

func (s *Socket) stopListening() {
	for _, c := range s.accepted {
		c.orphan = true
		c.stopTap()
		c.reset(nil)
	}
	s.state, s.accepted = idle, nil
}

// Close releases the socket. Data that was already written is still delivered.
func (s *Socket) Close() {
	s.Notify, s.orphan = nil, true
	s.stopTap()
	switch {
	case s.udp || s.state != established:
		s.stopListening()
		s.finish(nil)
	case s.in.Len() > 0 || s.options.ResetOnClose:
		s.reset(nil)
	default:
		s.writeClosed = true
		s.transmit()
		s.settle()
	}
}
