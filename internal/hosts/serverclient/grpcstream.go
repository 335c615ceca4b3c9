package serverclient

import (
	"encoding/binary"
	"errors"
	"net"

	"golang.org/x/net/http2"
)

// GRPCStream is a call with any number of messages in both directions.
type GRPCStream struct {
	conn *GRPCConn
	id   uint32
}

// Stream starts a streaming call. received gets each message, and closed is called once unless the caller closes the
// stream first.
func (c *GRPCConn) Stream(method string, received func([]byte), closed func(error)) *GRPCStream {
	call := &grpcCall{received: received, done: func(_ []byte, err error) { closed(err) }}
	return &GRPCStream{c, c.start(method, call)}
}

// Send queues a message. It does nothing after the stream has ended.
func (s *GRPCStream) Send(message []byte) {
	if call := s.conn.calls[s.id]; call != nil {
		s.conn.queue(s.id, call, message)
	}
}

// Close cancels the call.
func (s *GRPCStream) Close() {
	if c := s.conn; c.calls[s.id] != nil {
		delete(c.calls, s.id)
		c.flushAfter(c.framer.WriteRSTStream(s.id, http2.ErrCodeCancel))
	}
}

// Throttle closes or reopens the receive window of every stream. To the server, that is a client that stops reading.
func (c *GRPCConn) Throttle(on bool) {
	window := uint32(maxResponse)
	if on {
		window = 0
	}
	if !c.dead {
		c.flushAfter(c.framer.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: window}))
	}
}

// Dead reports whether the connection has ended.
func (c *GRPCConn) Dead() bool { return c.dead }

// Close ends the connection and its calls.
func (c *GRPCConn) Close() { c.closed(net.ErrClosed) }

// deliver passes on the complete messages of a streaming call, and gives the server credit for them.
func (c *GRPCConn) deliver(stream uint32, call *grpcCall) error {
	for len(call.response) >= grpcPrefixSize && c.calls[stream] == call {
		size := grpcPrefixSize + int(binary.BigEndian.Uint32(call.response[1:]))
		switch {
		case call.response[0] != 0:
			return errCompressed
		case size > maxResponse/2:
			return errors.New("oversized gRPC message")
		case len(call.response) < size:
			return nil
		}
		message := call.response[grpcPrefixSize:size]
		call.response, call.consumed = call.response[size:], call.consumed+size
		if call.consumed > maxResponse/4 {
			if err := c.framer.WriteWindowUpdate(stream, uint32(call.consumed)); err != nil {
				return err
			}
			call.consumed = 0
		}
		call.received(message)
	}
	return nil
}
