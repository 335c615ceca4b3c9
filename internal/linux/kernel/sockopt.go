//go:build linux && (amd64 || arm64)

package kernel

import (
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/netstack"
	"raftsim/internal/linux/tracer"
)

// socketOption names an option. Those that the model has no use for are stored and read back.
type socketOption struct{ level, name int }

func sysSetsockopt(t *thread) int64 {
	s, option := t.socket(), socketOption{t.arg(1), t.arg(2)}
	ensure(t.arg(4) >= 4 || option.level == unix.IPPROTO_IP, unix.EINVAL)
	b, value := s.info(), t.read(t.args[3], t.arg(4))
	switch option {
	case socketOption{unix.SOL_SOCKET, unix.SO_RCVTIMEO}:
		b.readTimeout = t.timeout(t.args[3], time.Microsecond)
	case socketOption{unix.SOL_SOCKET, unix.SO_SNDTIMEO}:
		b.writeTimeout = t.timeout(t.args[3], time.Microsecond)
	case socketOption{unix.SOL_SOCKET, unix.SO_ZEROCOPY}, socketOption{unix.IPPROTO_TCP, unix.TCP_ULP},
		socketOption{unix.IPPROTO_UDP, unix.UDP_SEGMENT}:
		return errno(unix.ENOPROTOOPT) // programs probe for these, and rely on them if they are accepted
	case socketOption{unix.IPPROTO_IP, unix.IP_ADD_MEMBERSHIP}, socketOption{unix.IPPROTO_IPV6, unix.IPV6_JOIN_GROUP}:
		return t.unsupported(unix.ENODEV, "multicast")
	}
	setOption(s, option, value)
	return 0
}

// setOption stores a value, which it retains, and applies it to the model.
func setOption(s socket, option socketOption, value []byte) {
	b := s.info()
	if least := leastBuffer(option); least > 0 { // Linux doubles the size, to allow for bookkeeping
		value = le.AppendUint32(nil, max(2*min(le.Uint32(value), unixCapacity), least))
	}
	if inet, ok := s.(*inetSocket); ok && len(value) >= 4 {
		inet.apply(option, value)
	}
	if b.options == nil {
		b.options = map[socketOption][]byte{}
	}
	b.options[option] = value
}

// leastBuffer returns the least value of an option that sets the size of a buffer, and 0 for other options.
func leastBuffer(option socketOption) uint32 {
	return flagIf(option == socketOption{unix.SOL_SOCKET, unix.SO_SNDBUF}, 4608) |
		flagIf(option == socketOption{unix.SOL_SOCKET, unix.SO_RCVBUF}, 2304)
}

func (s *inetSocket) apply(option socketOption, value []byte) {
	o, n := s.Options(), int(int32(le.Uint32(value)))
	switch option {
	case socketOption{unix.SOL_SOCKET, unix.SO_REUSEADDR}:
		o.ReuseAddr = n != 0
	case socketOption{unix.SOL_SOCKET, unix.SO_REUSEPORT}:
		o.ReusePort = n != 0
	case socketOption{unix.SOL_SOCKET, unix.SO_KEEPALIVE}:
		o.KeepAlive = n != 0
	case socketOption{unix.SOL_SOCKET, unix.SO_LINGER}:
		ensure(len(value) >= unix.SizeofLinger, unix.EINVAL)
		o.Linger = time.Duration(flagIf(n != 0, le.Uint32(value[4:]))) * time.Second
		o.ResetOnClose = n != 0 && o.Linger == 0
	case socketOption{unix.SOL_SOCKET, unix.SO_SNDBUF}:
		o.SendBuffer = n
	case socketOption{unix.SOL_SOCKET, unix.SO_RCVBUF}:
		o.ReceiveBuffer = n
	case socketOption{unix.IPPROTO_TCP, unix.TCP_NODELAY}:
		o.NoDelay = n != 0
	case socketOption{unix.IPPROTO_TCP, unix.TCP_QUICKACK}:
		if n != 0 {
			s.QuickAck()
		}
	case socketOption{unix.IPPROTO_IPV6, unix.IPV6_V6ONLY}:
		o.V6Only = n != 0
	case socketOption{unix.IPPROTO_TCP, unix.TCP_KEEPIDLE}:
		o.KeepIdle = time.Duration(n) * time.Second
	case socketOption{unix.IPPROTO_TCP, unix.TCP_KEEPINTVL}:
		o.KeepInterval = time.Duration(n) * time.Second
	case socketOption{unix.IPPROTO_TCP, unix.TCP_KEEPCNT}:
		o.KeepCount = n
	case socketOption{unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT}:
		o.UserTimeout = time.Duration(n) * time.Millisecond
	}
	ensure(s.datagram() || o.KeepIdle > 0 && o.KeepInterval > 0 && o.KeepCount > 0 && o.UserTimeout >= 0, unix.EINVAL)
	s.SetOptions(o)
}

func sysGetsockopt(t *thread) int64 {
	s, option := t.socket(), socketOption{t.arg(1), t.arg(2)}
	value, ok := s.info().options[option]
	if !ok {
		value = defaultOption(s, option)
	}
	value = value[:min(len(value), int(load[uint32](t, t.args[4])))]
	t.write(t.args[3], value)
	store(t, t.args[4], uint32(len(value)))
	return 0
}

func defaultOption(s socket, option socketOption) []byte {
	n := 0
	switch option {
	case socketOption{unix.SOL_SOCKET, unix.SO_TYPE}:
		n = s.info().kind
	case socketOption{unix.SOL_SOCKET, unix.SO_DOMAIN}:
		n = s.info().family
	case socketOption{unix.SOL_SOCKET, unix.SO_ACCEPTCONN}:
		n = int(flagIf(s.info().listening, 1))
	case socketOption{unix.SOL_SOCKET, unix.SO_SNDBUF}, socketOption{unix.SOL_SOCKET, unix.SO_RCVBUF}:
		n = unixCapacity
	case socketOption{unix.SOL_SOCKET, unix.SO_LINGER}:
		return make([]byte, unix.SizeofLinger)
	case socketOption{unix.SOL_SOCKET, unix.SO_RCVTIMEO}, socketOption{unix.SOL_SOCKET, unix.SO_SNDTIMEO}:
		return tracer.Bytes(&timeValue{})
	case socketOption{unix.SOL_SOCKET, unix.SO_PEERCRED}:
		local, ok := s.(*unixSocket)
		ensure(ok && local.peer != nil, unix.ENOTCONN)
		return tracer.Bytes(local.host.peerCredentials(local.peer.pid))
	case socketOption{unix.IPPROTO_TCP, unix.TCP_INFO}:
		inet, ok := s.(*inetSocket)
		ensure(ok && !inet.datagram(), unix.EOPNOTSUPP)
		return tracer.Bytes(inet.tcpInfo())
	default:
		if inet, ok := s.(*inetSocket); ok {
			n = inet.defaultOption(option)
		}
	}
	return le.AppendUint32(nil, uint32(n))
}

func (s *inetSocket) defaultOption(option socketOption) int {
	switch option {
	case socketOption{unix.SOL_SOCKET, unix.SO_ERROR}:
		return int(-status(s.TakeError()))
	case socketOption{unix.SOL_SOCKET, unix.SO_PROTOCOL}:
		if s.datagram() {
			return unix.IPPROTO_UDP
		}
		return unix.IPPROTO_TCP
	case socketOption{unix.IPPROTO_TCP, unix.TCP_KEEPIDLE}:
		return int(s.Options().KeepIdle / time.Second)
	case socketOption{unix.IPPROTO_TCP, unix.TCP_KEEPINTVL}:
		return int(s.Options().KeepInterval / time.Second)
	case socketOption{unix.IPPROTO_TCP, unix.TCP_KEEPCNT}:
		return s.Options().KeepCount
	case socketOption{unix.IPPROTO_TCP, unix.TCP_MAXSEG}:
		return interfaceMTU - 40
	}
	ensure(option.level != unix.IPPROTO_UDP && option.level != unix.SOL_MPTCP, unix.ENOPROTOOPT)
	return 0
}

// tcpInfo fills in the state, the round-trip time and the segment counts.
func (s *inetSocket) tcpInfo() *unix.TCPInfo {
	const size = netstack.SegmentSize
	c := s.Info()
	info := &unix.TCPInfo{
		State: unix.BPF_TCP_CLOSE, Snd_mss: size, Rcv_mss: size, Advmss: size, Pmtu: interfaceMTU,
		Snd_cwnd: uint32(c.Window),
		Unacked:  uint32((c.Unacknowledged + size - 1) / size),
		Rtt:      uint32(c.RTT.Microseconds()), Rttvar: uint32(c.RTTVariance.Microseconds()),
	}
	switch {
	case s.Listening():
		info.State = unix.BPF_TCP_LISTEN
	case c.Connecting:
		info.State = unix.BPF_TCP_SYN_SENT
	case !c.Established:
	case c.FINSent && c.FINReceived:
		info.State = unix.BPF_TCP_LAST_ACK
	case c.FINSent && c.Unacknowledged > 0:
		info.State = unix.BPF_TCP_FIN_WAIT1
	case c.FINSent:
		info.State = unix.BPF_TCP_FIN_WAIT2
	case c.FINReceived:
		info.State = unix.BPF_TCP_CLOSE_WAIT
	default:
		info.State = unix.BPF_TCP_ESTABLISHED
	}
	return info
}
