package netstack

import (
	"cmp"
	"time"
)

// Linux's behavior depends on its settings and on the path. The seed picks each of these traits for one boot in
// traitOneIn. Without them, data leaves at once, in one segment, and writes are rarely short.
type traits struct {
	// smallBuffers starts the buffers at Linux's initial sizes, from which they grow with use.
	smallBuffers bool
	// nagle delays a small segment while an earlier one is unacknowledged, unless the program sets TCP_NODELAY.
	nagle bool
	// segments cuts writes at a multiple of Ethernet's segment size, so that reads are short.
	segments bool
}

const (
	traitOneIn = 4

	// SegmentSize is the payload of a full TCP segment on Ethernet.
	SegmentSize = 1448

	initialSendBuffer, initialWindow = 46080, 65535
)

func drawTraits(env Env) traits {
	has := func(purpose string) bool { return env.Draw(purpose, traitOneIn) == 1 }
	return traits{smallBuffers: has("small socket buffers"), nagle: has("nagle"), segments: has("short segments")}
}

func (s *Socket) automaticSize(initial, growth int64) int {
	if !s.stack.traits.smallBuffers {
		return BufferSize
	}
	return int(min(initial+growth, BufferSize))
}

// space returns the number of bytes that a write can queue.
func (s *Socket) space() int {
	return max(0, cmp.Or(s.options.SendBuffer, s.automaticSize(initialSendBuffer, s.sendGrowth))-s.out.Len())
}

// receiveCapacity leaves half of an explicit size to bookkeeping, as Linux does.
func (s *Socket) receiveCapacity() int {
	return cmp.Or(s.options.ReceiveBuffer/2, s.automaticSize(initialWindow, s.taken))
}

// window returns the offset up to which the peer may send. It never moves back.
func (s *Socket) window() int64 {
	return max(s.advertised, s.received+int64(s.receiveCapacity()-s.in.Len()))
}

func (s *Socket) usesNagle() bool { return s.stack.traits.nagle && !s.options.NoDelay }

// nextSegment returns the greatest size of the next new segment, or 0 if it must wait for an acknowledgement.
func (s *Socket) nextSegment() int64 {
	unsent := min(s.acked+int64(s.out.Len())-s.sent, maxSegment)
	if s.usesNagle() && !s.writeClosed && unsent < SegmentSize && s.smallEnd > s.acked {
		return 0
	}
	if s.cutNext && unsent > SegmentSize {
		s.cutNext = false
		whole := s.stack.env.Draw("segment cut", uint64((unsent-1)/SegmentSize+1))
		return cmp.Or(int64(whole)*SegmentSize, maxSegment)
	}
	return maxSegment
}

// Prompt returns the number of bytes that a write would send at once, with nothing in flight before them. It is 0
// unless peer is the other end of the connection.
func (s *Socket) Prompt(peer *Socket) int {
	if s.conn != peer.conn || s.local != peer.remote || s.remote != peer.local || s.usesNagle() ||
		s.sent != s.acked+int64(s.out.Len()) || s.sent != peer.received {
		return 0
	}
	return min(s.space(), int(s.limit-s.sent))
}

// QuickAck sends a delayed acknowledgement now, and stops delaying them until the next exchange.
func (s *Socket) QuickAck() {
	s.interactive = false
	if s.ackTimer.armed() {
		s.send(flagACK, s.sent, nil)
	}
}

// Info describes a TCP connection.
type Info struct {
	// Connecting and Established give the phase. FINs may have been exchanged in an established connection.
	Connecting, Established bool
	FINSent, FINReceived    bool
	// Unacknowledged counts the written bytes, and the FIN, that the peer has not acknowledged.
	Unacknowledged   int64
	RTT, RTTVariance time.Duration
	// Window is the congestion window in segments.
	Window int
}

// Info returns the state of the connection.
func (s *Socket) Info() Info {
	info := Info{
		Connecting: s.state == synSent, Established: s.Connected(), FINSent: s.finSent, FINReceived: s.finReceived,
		RTT: s.rtt, RTTVariance: s.rttVariance, Window: cmp.Or(s.congestion.window, initialCongestionWindow),
	}
	if info.Established {
		info.Unacknowledged = max(int64(s.out.Len()), s.sent-s.acked)
	}
	return info
}
