package serverclient

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// Sizes from RFC 9113 and from gRPC's framing.
const (
	frameHeaderSize = 9
	maxFrameSize    = 16384
	initialWindow   = 65535
	grpcPrefixSize  = 5
	headerTableSize = 4096
)

// GRPCConn makes gRPC calls over HTTP/2. The gRPC library cannot run in the event loop, because it
// needs goroutines and the wall clock.
type GRPCConn struct {
	conn              Conn
	scheme, authority string
	dead              bool
	input, output     bytes.Buffer
	framer            *http2.Framer
	nextStream        uint32
	calls             map[uint32]*grpcCall
	// sending lists the streams that have unsent data.
	sending []uint32
	// window is the connection's send window, and streamWindow the initial send window of each stream.
	window, streamWindow int

	decoder *hpack.Decoder
	// headers is the header block in progress, and endsStream is set if it holds a stream's trailers.
	headers    []byte
	endsStream bool
}

// statusError is a gRPC status other than OK.
type statusError struct {
	code    uint32
	message string
}

func (e *statusError) Error() string {
	// The names are from gRPC's statuscodes.md.
	names := strings.Fields(`OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS
		PERMISSION_DENIED RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE
		DATA_LOSS UNAUTHENTICATED`)
	if int(e.code) >= len(names) {
		return fmt.Sprintf("status %d: %s", e.code, e.message)
	}
	return names[e.code] + ": " + e.message
}

type grpcCall struct {
	unsent, response []byte
	// credit is the stream's send window, relative to the initial one.
	credit int
	done   func(message []byte, err error)
	// received is nil for a unary call. consumed counts a stream's bytes that the server has no new credit for.
	received func(message []byte)
	consumed int
}

var errCompressed = errors.New("the gRPC response is compressed, although the client did not offer that")

// DialGRPC opens a connection. Calls may be made at once.
func DialGRPC(host Host, address netip.AddrPort) (*GRPCConn, error) {
	c := &GRPCConn{
		scheme: "http", authority: address.String(), nextStream: 1, calls: map[uint32]*grpcCall{},
		window: initialWindow, streamWindow: initialWindow, decoder: hpack.NewDecoder(headerTableSize, nil),
	}
	if _, secure := host.(TLSHost); secure {
		c.scheme = "https"
	}
	c.framer = http2.NewFramer(&c.output, &c.input)
	c.output.WriteString(http2.ClientPreface)
	err := errors.Join(
		c.framer.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: maxResponse}),
		c.framer.WriteWindowUpdate(0, math.MaxInt32-initialWindow))
	if err != nil {
		return nil, err
	}
	c.conn = host.Dial(address, c.received, c.closed)
	return c, nil
}

// Call makes a unary call on a connection that is not dead. done is called at most once.
func (c *GRPCConn) Call(method string, message []byte, done func([]byte, error)) {
	call := &grpcCall{done: done}
	if stream := c.start(method, call); !c.dead {
		c.queue(stream, call, message)
	}
}

// start opens a stream. Its headers are sent with its first message.
func (c *GRPCConn) start(method string, call *grpcCall) (stream uint32) {
	stream = c.nextStream
	c.nextStream += 2
	c.calls[stream] = call
	if err := c.writeHeaders(stream, method); err != nil {
		c.closed(err)
	}
	return stream
}

func (c *GRPCConn) queue(stream uint32, call *grpcCall, message []byte) {
	if len(call.unsent) == 0 {
		c.sending = append(c.sending, stream)
	}
	call.unsent = append(binary.BigEndian.AppendUint32(append(call.unsent, 0), uint32(len(message))), message...)
	c.flushAfter(nil)
}

// flushAfter sends what is queued, or ends the connection if writing a frame has failed.
func (c *GRPCConn) flushAfter(err error) {
	if err = errors.Join(err, c.flush()); err != nil {
		c.closed(err)
	}
}

func (c *GRPCConn) writeHeaders(stream uint32, method string) error {
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	for _, field := range []hpack.HeaderField{
		{Name: ":method", Value: "POST"}, {Name: ":scheme", Value: c.scheme}, {Name: ":path", Value: method},
		{Name: ":authority", Value: c.authority}, {Name: "content-type", Value: "application/grpc"},
		{Name: "te", Value: "trailers"},
	} {
		if err := encoder.WriteField(field); err != nil {
			return err
		}
	}
	return c.framer.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: block.Bytes(), EndHeaders: true})
}

// flush sends the queued frames and as much request data as flow control allows.
func (c *GRPCConn) flush() error {
	for _, stream := range c.sending {
		for call := c.calls[stream]; call != nil; {
			n := min(len(call.unsent), maxFrameSize, c.window, c.streamWindow+call.credit)
			if n <= 0 {
				break
			}
			last := n == len(call.unsent) && call.received == nil
			if err := c.framer.WriteData(stream, last, call.unsent[:n]); err != nil {
				return err
			}
			call.unsent = call.unsent[n:]
			call.credit -= n
			c.window -= n
		}
	}
	c.sending = slices.DeleteFunc(c.sending, func(stream uint32) bool {
		return c.calls[stream] == nil || len(c.calls[stream].unsent) == 0
	})
	if c.output.Len() > 0 && !c.dead {
		c.conn.Send(c.output.Bytes())
		c.output.Reset()
	}
	return nil
}

func (c *GRPCConn) received(data []byte) {
	c.input.Write(data)
	if err := c.readFrames(); err != nil {
		c.closed(err)
	}
}

func (c *GRPCConn) readFrames() error {
	for c.input.Len() >= frameHeaderSize && !c.dead {
		if size := int(binary.BigEndian.Uint32(c.input.Bytes()) >> 8); c.input.Len() < frameHeaderSize+size {
			break
		}
		frame, err := c.framer.ReadFrame()
		if err != nil {
			return err
		}
		if err := c.handle(frame); err != nil {
			return err
		}
	}
	return c.flush()
}

func (c *GRPCConn) handle(frame http2.Frame) error {
	call := c.calls[frame.Header().StreamID]
	switch f := frame.(type) {
	case *http2.SettingsFrame:
		if size, ok := f.Value(http2.SettingInitialWindowSize); ok {
			c.streamWindow = int(size)
		}
		if !f.IsAck() {
			return c.framer.WriteSettingsAck()
		}
	case *http2.PingFrame:
		if !f.IsAck() {
			return c.framer.WritePing(true, f.Data)
		}
	case *http2.GoAwayFrame:
		return fmt.Errorf("the server is closing the connection: %v", f.ErrCode)
	case *http2.WindowUpdateFrame:
		if f.StreamID == 0 {
			c.window += int(f.Increment)
		} else if call != nil {
			call.credit += int(f.Increment)
		}
	case *http2.DataFrame:
		if call != nil {
			if call.response = append(call.response, f.Data()...); call.received != nil {
				return c.deliver(f.StreamID, call)
			}
		}
	case *http2.HeadersFrame:
		c.endsStream = f.StreamEnded()
		return c.addHeaders(f.StreamID, f.HeaderBlockFragment(), f.HeadersEnded())
	case *http2.ContinuationFrame:
		return c.addHeaders(f.StreamID, f.HeaderBlockFragment(), f.HeadersEnded())
	case *http2.RSTStreamFrame:
		c.finish(f.StreamID, fmt.Errorf("the gRPC call was reset: %v", f.ErrCode))
	}
	return nil
}

// addHeaders handles a fragment of a header block. Every block is decoded, because each updates the HPACK table.
func (c *GRPCConn) addHeaders(stream uint32, fragment []byte, complete bool) error {
	if c.headers = append(c.headers, fragment...); len(c.headers) > maxResponse {
		return errors.New("oversized gRPC headers")
	}
	if !complete {
		return nil
	}
	fields, err := c.decoder.DecodeFull(c.headers)
	c.headers = c.headers[:0]
	if err == nil && c.endsStream {
		c.finish(stream, trailerError(fields))
	}
	return err
}

// trailerError returns the error of a call that ends with the given trailers and without a response.
func trailerError(trailers []hpack.HeaderField) error {
	status := &statusError{}
	for _, field := range trailers {
		switch field.Name {
		case "grpc-status":
			if code, err := strconv.ParseUint(field.Value, 10, 32); err == nil {
				status.code = uint32(code)
			}
		case "grpc-message":
			status.message = field.Value
			if text, err := url.PathUnescape(field.Value); err == nil {
				status.message = text
			}
		}
	}
	if status.code == 0 {
		return errors.New("the gRPC call ended without a response")
	}
	return status
}

// finish ends a call with its response, or with err if that is a status or no complete response has arrived.
func (c *GRPCConn) finish(stream uint32, err error) {
	call := c.calls[stream]
	if call == nil {
		return
	}
	delete(c.calls, stream)
	size := len(call.response) - grpcPrefixSize
	switch {
	case errors.As(err, new(*statusError)) || size < 0 || size != int(binary.BigEndian.Uint32(call.response[1:])):
		call.done(nil, err)
	case call.response[0] != 0:
		call.done(nil, errCompressed)
	default:
		call.done(call.response[grpcPrefixSize:], nil)
	}
}

func (c *GRPCConn) closed(err error) {
	c.dead = true
	c.conn.Close()
	for _, stream := range slices.Sorted(maps.Keys(c.calls)) {
		c.finish(stream, err)
	}
}
