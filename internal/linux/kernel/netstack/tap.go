package netstack

import "net/netip"

// Stream identifies one direction of a TCP connection. Both hosts, and the packets between them, use equal values for
// it, and a later connection between the same ports has a different one.
type Stream struct {
	From, To netip.AddrPort
	// Dialed reports whether From is the side that opened the connection.
	Dialed bool
	serial uint64
}

// Reverse returns the other direction of the connection.
func (s Stream) Reverse() Stream {
	return Stream{From: s.To, To: s.From, Dialed: !s.Dialed, serial: s.serial}
}

// Tap observes a host's ends of its TCP connections with other hosts. Offsets count a stream's bytes from 0. No method
// may call into the host.
type Tap interface {
	// Opened reports that this end is established. It precedes all other calls for out and its reverse. The dialing
	// end opens first, and may write before the other end opens.
	Opened(out Stream)
	// Wrote passes the next bytes of a stream as the program writes them, before any packet carries them. It must not
	// retain data.
	Wrote(out Stream, data []byte)
	// Delivered reports that the bytes before end have arrived, so that the program can read them.
	Delivered(in Stream, end int64)
	// Read reports that the program has read the bytes before end.
	Read(in Stream, end int64)
	// Closed reports that the program has closed this end. It is the last call for both streams on this host, though
	// bytes already written may still reach the peer.
	Closed(out Stream)
}

// DialTap is a [Tap] that also observes attempts to connect, and failures.
type DialTap interface {
	// Dialing reports a call of connect. Opened or Ended follows.
	Dialing(out Stream)
	// Ended reports that this end is gone: refused, reset, timed out, abandoned or wound down. It may be repeated.
	Ended(out Stream)
}

// reportDial calls a method of the stack's tap, if that is a [DialTap] and the peer is another host.
func (s *Socket) reportDial(report func(DialTap, Stream)) {
	if tap, ok := s.stack.tap.(DialTap); ok && !s.udp && s.remote.IsValid() && !s.stack.IsLocal(s.remote.Addr()) {
		report(tap, s.outgoing())
	}
}

// DatagramTap is a [Tap] that also observes the UDP datagrams between hosts.
type DatagramTap interface {
	// SentDatagram reports a datagram as the program sends it. It returns a note for [Packet.Note], or nil.
	SentDatagram(*Packet) (note any)
	// DeliveredDatagram reports that the program can read a datagram that has a note. The network may duplicate one.
	DeliveredDatagram(note any)
}

// Note returns what the sender's [DatagramTap] has said of a datagram, or nil.
func (p *Packet) Note() any { return p.note }

// SetTap sets the observer of connections that are established from now on.
func (n *Stack) SetTap(tap Tap) { n.tap = tap }

// SetFullTap sets a second observer, which also sees the connections within the host.
func (n *Stack) SetFullTap(tap Tap) { n.fullTap = tap }

// Resets reports whether the packet is a reset with the given [Packet.Ends].
func (p *Packet) Resets(ends [2]netip.AddrPort) bool { return p.has(flagRST) && p.Ends() == ends }

// Ends returns the source and the destination.
func (p *Packet) Ends() [2]netip.AddrPort { return [2]netip.AddrPort{p.From, p.To} }

// HasData reports whether the packet carries bytes of a program.
func (p *Packet) HasData() bool { return len(p.Data) > 0 }

// Span returns the packet's stream and the offsets of Data in it. ok is false unless the packet carries TCP data. A
// retransmission may span several writes.
func (p *Packet) Span() (s Stream, start, end int64, ok bool) {
	if p.has(flagUDP) || len(p.Data) == 0 {
		return Stream{}, 0, 0, false
	}
	s = Stream{From: p.From, To: p.To, Dialed: p.dialed, serial: p.conn.client}
	return s, p.seq, p.seq + int64(len(p.Data)), true
}

func (s *Socket) outgoing() Stream {
	return Stream{From: s.local, To: s.remote, Dialed: s.listener == nil, serial: s.conn.client}
}

func (s *Socket) startTap() {
	if s.stack.tap != nil && !s.stack.IsLocal(s.remote.Addr()) {
		s.taps = append(s.taps, s.stack.tap)
	}
	if s.stack.fullTap != nil {
		s.taps = append(s.taps, s.stack.fullTap)
	}
	for _, tap := range s.taps {
		tap.Opened(s.outgoing())
	}
}

func (s *Socket) stopTap() {
	for _, tap := range s.taps {
		tap.Closed(s.outgoing())
	}
	s.taps = nil
}
