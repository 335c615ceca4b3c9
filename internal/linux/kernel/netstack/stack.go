// Package netstack models one host's TCP and UDP in virtual time, over a network that may lose, delay, duplicate and
// reorder packets. No call blocks. Errors are [syscall.Errno] values, as Linux returns them.
//
// TCP has Linux's retransmission, keepalive and connection timeouts, and flow control. Connections between hosts
// also have congestion control and tail loss probes, unless the stack has LossResets.
// The seed decides about Nagle's algorithm, buffer sizes and segment boundaries.
package netstack

import (
	"maps"
	"net/netip"
	"slices"
	"syscall"
	"time"
)

// Env provides a stack with time and a network. No method may call back into the stack.
type Env interface {
	// Now returns monotonic time.
	Now() time.Duration
	// After schedules a callback.
	After(d time.Duration, f func()) (cancel func())
	// Send transmits a packet, which may be addressed to this stack.
	Send(p *Packet)
	// Draw returns a number in [0,n) from the named random stream. 0 is the fault-free choice.
	Draw(purpose string, n uint64) uint64
	// Resolve returns the reply to a DNS query for 127.0.0.1, or nil. A socket bound to that port takes precedence.
	Resolve(query []byte) []byte
	// Refused reports that a TCP connection was refused.
	Refused(to netip.AddrPort)
}

// Change is a set of reasons to wake a socket's owner.
type Change uint8

// A change of connection state is both Readable and Writable.
const (
	Readable Change = 1 << iota
	Writable
)

const firstEphemeral, ephemeralPorts = 32768, 28232

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

type flow struct{ local, remote netip.AddrPort }

// Stack holds the sockets of one host.
type Stack struct {
	// Forward, if set, returns the host that stands in for a loopback port on which no socket listens here. Sockets
	// that are bound to a loopback address then also receive packets for the host's address.
	Forward func(port uint16) (netip.Addr, bool)
	// Redirect, if set, replaces the destination of a new connection or a datagram.
	Redirect func(netip.AddrPort) netip.AddrPort
	// ExtraAddrs are further addresses of the host.
	ExtraAddrs []netip.Addr
	// LossResets makes a loss final: a retransmission resets its connection unless the original has arrived. It follows
	// just after the acknowledgement was due, so a call fails soon on a lossy link, and hangs while its link is cut.
	LossResets bool
	// Lossy, if set, reports whether the link to an address loses packets at random now.
	Lossy func(netip.Addr) bool

	traits traits
	env    Env
	addr   netip.Addr
	bound  map[uint16][]*Socket
	flows  map[flow]*Socket
	// serial numbers connections and ephemeral ports.
	serial uint64
	tap    Tap
	// fullTap also observes local connections.
	fullTap Tap
}

// New creates a stack. The seed must differ between boots, so that old packets do not match new connections.
func New(env Env, addr netip.Addr, seed uint64) *Stack {
	return &Stack{
		env: env, addr: addr, serial: seed, traits: drawTraits(env),
		bound: map[uint16][]*Socket{}, flows: map[flow]*Socket{},
	}
}

// IsLocal reports whether an address belongs to this host.
func (n *Stack) IsLocal(a netip.Addr) bool {
	return a == n.addr || isLoopback(a) || slices.Contains(n.ExtraAddrs, a)
}

// Listening returns the TCP ports that have a listener, in order.
func (n *Stack) Listening() []uint16 {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(n.bound)), func(port uint16) bool {
		return !slices.ContainsFunc(n.bound[port], (*Socket).Listening)
	})
}

// Accepts reports whether a TCP listener covers a local address.
func (n *Stack) Accepts(to netip.AddrPort) bool { return n.receiver(flow{local: to}, false) != nil }

// Deliver handles an incoming packet.
func (n *Stack) Deliver(p *Packet) {
	if p.has(flagUDP) {
		n.deliverDatagram(p)
		return
	}
	if s := n.flows[flow{p.To, p.From}]; s != nil {
		if s.conn == p.conn || s.conn.client == p.conn.client && (p.flags == flagSYN || s.state == synSent) {
			s.receive(p)
			return
		}
		if p.flags == flagSYN && s.state != synSent {
			// A restarted peer answers with a reset, which frees the addresses for its next SYN.
			s.send(flagACK, s.sent, nil)
			return
		}
	}
	if p.flags == flagSYN && !(n.LossResets && p.resent) {
		if s := n.receiver(flow{p.To, p.From}, false); s != nil {
			s.receiveSYN(p)
			return
		}
	}
	n.refuse(p)
}

// receiver returns the TCP listener or UDP socket for a flow, or nil. The most specific binding wins, and the peer's
// port chooses among sockets that share it with SO_REUSEPORT.
func (n *Stack) receiver(f flow, udp bool) *Socket {
	var best []*Socket
	bestRank := 1
	for _, s := range n.bound[f.local.Port()] {
		rank := 0
		if s.udp == udp && (udp || s.Listening()) {
			rank = s.rank(f)
		}
		if rank > bestRank {
			best, bestRank = nil, rank
		}
		if rank == bestRank {
			best = append(best, s)
		}
	}
	if len(best) == 0 {
		return nil
	}
	return best[int(f.remote.Port())%len(best)]
}

// rank rates how specifically the socket's addresses match a flow. 0 is no match.
func (s *Socket) rank(f flow) int {
	own := s.local.Addr()
	switch {
	case s.Connected() && s.flow == f:
		return 4
	case s.Connected():
		return 0
	case own == f.local.Addr():
		return 3
	case s.covers(f.local.Addr()):
		return 2
	case s.stack.Forward != nil && f.local.Addr() == s.stack.addr && isLoopback(own):
		return 1
	}
	return 0
}

func isLoopback(a netip.Addr) bool { return a == loopback || a == netip.IPv6Loopback() }

// forward returns the address that stands in for a destination.
func (n *Stack) forward(to netip.AddrPort, udp bool) netip.AddrPort {
	if n.Redirect != nil {
		to = n.Redirect(to)
	}
	if n.Forward == nil || !isLoopback(to.Addr()) || n.receiver(flow{local: to}, udp) != nil {
		return to
	}
	if host, ok := n.Forward(to.Port()); ok {
		return netip.AddrPortFrom(host, to.Port())
	}
	return to
}

func (n *Stack) refuse(p *Packet) {
	if !p.has(flagRST) {
		n.env.Send(&Packet{From: p.To, To: p.From, flags: flagRST | p.flags&flagUDP, conn: p.conn})
	}
}

func (n *Stack) freePort() (uint16, error) {
	for range ephemeralPorts {
		n.serial++
		if port := uint16(firstEphemeral + n.serial%ephemeralPorts); len(n.bound[port]) == 0 {
			return port, nil
		}
	}
	return 0, syscall.EADDRNOTAVAIL
}

// alarm is a timer with at most one pending callback.
type alarm struct{ cancel func() }

func (a *alarm) armed() bool { return a.cancel != nil }

func (a *alarm) stop() {
	if a.armed() {
		a.cancel()
		a.cancel = nil
	}
}

func (a *alarm) set(env Env, d time.Duration, f func()) {
	a.stop()
	a.cancel = env.After(d, func() {
		a.cancel = nil
		f()
	})
}
