package server

import (
	"bytes"
	"encoding/binary"
	"slices"

	"golang.org/x/net/http2"

	"raftsim/internal/linux/kernel"
	"raftsim/raft/raftdef"
)

// This file finds the calls on the connections between nodes, without decoding their contents. In HTTP/2, a call is a
// stream. In any other protocol, it is what the dialer writes until the other side responds.

// callTap is the [kernel.Tap] of one host of a node.
type callTap struct{ host *host }

// connectionKey identifies a connection. local is set if both ends are on that host, whose loopback is its own.
type connectionKey struct {
	dialed kernel.Stream
	local  *host
}

// connection holds the calls of a connection that neither side has closed.
type connection struct {
	from raftdef.NodeID
	// caller is the process that has last written a call.
	caller int
	// written counts the dialer's bytes. multiplexed is set if they begin with HTTP/2's preface.
	written             int64
	multiplexed         bool
	requests, responses frameScanner
	lastStream          uint32
	// unread lists the calls that the receiver has yet to read. waiting holds the period of [forwarding] in which each
	// unanswered call was read, or 0.
	unread  []unreadCall
	waiting map[uint32]int
}

type unreadCall struct {
	stream uint32
	offset int64
}

func (t callTap) key(s kernel.Stream) connectionKey {
	if !s.Dialed {
		s = s.Reverse()
	}
	from, to, layout := s.From.Addr(), s.To.Addr(), t.host.file.Layout
	if from == to || layout.At(from) == nil || layout.At(to) == nil {
		return connectionKey{s, t.host}
	}
	return connectionKey{dialed: s}
}

func (t callTap) connection(s kernel.Stream) *connection {
	return t.host.cluster.forwarding.connections[t.key(s)]
}

func (t callTap) Opened(out kernel.Stream) {
	if out.Dialed {
		t.host.cluster.forwarding.connections[t.key(out)] = &connection{from: t.host.node.id, waiting: map[uint32]int{}}
	}
}

func (t callTap) Wrote(out kernel.Stream, data []byte) {
	switch c := t.connection(out); {
	case c == nil:
	case out.Dialed:
		c.caller = t.host.machine.Kernel.Caller()
		c.request(data)
	case c.written > 0 && !c.multiplexed:
		t.answer(c, 0)
	default: // an HTTP/2 server may send its settings first
		c.responses.scan(data, func(kind http2.FrameType, flags http2.Flags, stream uint32) {
			ends := (kind == http2.FrameHeaders || kind == http2.FrameData) && flags.Has(http2.FlagDataEndStream)
			if ends || kind == http2.FrameRSTStream {
				t.answer(c, stream)
			}
		})
	}
}

func (c *connection) request(data []byte) {
	start := c.written
	c.written += int64(len(data))
	if start == 0 {
		data, c.multiplexed = bytes.CutPrefix(data, []byte(http2.ClientPreface))
	}
	begin := func(stream uint32) {
		c.unread, c.waiting[stream] = append(c.unread, unreadCall{stream, start}), 0
	}
	if !c.multiplexed {
		if len(c.waiting) == 0 {
			begin(0)
		}
		return
	}
	c.requests.scan(data, func(kind http2.FrameType, _ http2.Flags, stream uint32) {
		if kind == http2.FrameHeaders && stream > c.lastStream {
			c.lastStream = stream
			begin(stream)
		} else if kind == http2.FrameRSTStream { // the caller has given up, so the call stays unanswered
			delete(c.waiting, stream)
		}
	})
}

func (t callTap) answer(c *connection, stream uint32) {
	t.host.cluster.forwarding.answered(c.from, t.host.node.id, c.waiting[stream])
	delete(c.waiting, stream)
	// Within a host, the answer may be reported before the read that it follows.
	c.unread = slices.DeleteFunc(c.unread, func(call unreadCall) bool { return call.stream == stream })
}

func (callTap) Delivered(kernel.Stream, int64) {}

// Read counts the calls that have reached their receiver. Within a node, only those of a process to itself count,
// because the others are a client's. raftsim's own client may pass for that process, but its requests are explained.
func (t callTap) Read(in kernel.Stream, end int64) {
	c, n := t.connection(in), t.host.node
	for ; c != nil && in.Dialed && len(c.unread) > 0 && c.unread[0].offset < end; c.unread = c.unread[1:] {
		_, waits := c.waiting[c.unread[0].stream]
		if waits && (c.from != n.id || t.key(in).local != nil && c.caller == t.host.machine.Kernel.Caller()) {
			c.waiting[c.unread[0].stream] = n.cluster.forwarding.called(c.from, n, in.To.Port())
		}
	}
}

// Closed takes the receiver's close for an answer. A call that its sender abandons stays unanswered.
func (t callTap) Closed(out kernel.Stream) {
	if c := t.connection(out); c != nil && !out.Dialed {
		// determinism: the counts do not depend on the order
		for stream := range c.waiting {
			t.answer(c, stream)
		}
	}
	delete(t.host.cluster.forwarding.connections, t.key(out))
}

// frameScanner finds the frame headers in one direction of an HTTP/2 connection (RFC 9113, section 4.1).
type frameScanner struct {
	header [9]byte
	// filled counts the bytes of an incomplete header, and payload those that remain of the latest frame.
	filled, payload int
}

func (s *frameScanner) scan(data []byte, visit func(http2.FrameType, http2.Flags, uint32)) {
	for len(data) > 0 {
		skipped := min(s.payload, len(data))
		copied := copy(s.header[s.filled:], data[skipped:])
		data, s.payload, s.filled = data[skipped+copied:], s.payload-skipped, s.filled+copied
		if s.filled == len(s.header) {
			s.filled, s.payload = 0, int(binary.BigEndian.Uint32(s.header[:])>>8)
			visit(http2.FrameType(s.header[3]), http2.Flags(s.header[4]), binary.BigEndian.Uint32(s.header[5:])&^(1<<31))
		}
	}
}
