package framing

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"raftsim/internal/wire/record"
)

const (
	frameHeaderSize = 9
	// initialHeaderTable is the size of HPACK's table until an encoder changes it (RFC 9113, section 6.5.2).
	initialHeaderTable = 4096
	maxHeaderTable     = 1 << 20
	// maxResetStreams is the number of canceled streams that are kept for a reply that crosses the cancellation.
	maxResetStreams = 1024
)

// h2 decodes HTTP/2, which carries gRPC or JSON.
type h2 struct {
	conn    *Conn
	sides   [2]h2Side
	streams map[uint32]*h2Stream
	// reset lists the streams that the client canceled, oldest first.
	reset []uint32
	// buffered counts the bytes in the bodies of all streams.
	buffered int
}

type h2Side struct {
	source  bytes.Reader
	framer  *http2.Framer
	decoder *hpack.Decoder
	headers h2Headers
}

// h2Headers holds the relevant fields of the header block in progress.
type h2Headers struct {
	path, contentType, encoding string
	timeout                     string
	status                      int
	grpcStatus, grpcMessage     string
	endsStream                  bool
}

type h2Stream struct {
	proto  *protoCall
	path   string
	bodies [2]body
}

func newHTTP2(c *Conn) *h2 {
	h := &h2{conn: c, streams: map[uint32]*h2Stream{}}
	for i := range h.sides {
		s := &h.sides[i]
		s.framer = http2.NewFramer(nil, &s.source)
		s.framer.SetReuseFrames()
		s.decoder = hpack.NewDecoder(initialHeaderTable, s.headers.add)
		s.decoder.SetAllowedMaxDynamicTableSize(maxHeaderTable)
		s.decoder.SetMaxStringLength(maxHead)
	}
	return h
}

func (h *h2Headers) add(f hpack.HeaderField) {
	switch f.Name {
	case ":path":
		h.path = f.Value
	case ":status":
		h.status, _ = strconv.Atoi(f.Value) // 0, which is no error, if it is not a number
	case "grpc-status":
		h.grpcStatus = f.Value
	case "grpc-message":
		h.grpcMessage = f.Value
	case "grpc-timeout":
		h.timeout = f.Value
	case "content-type":
		h.contentType = f.Value
	case "grpc-encoding", "content-encoding":
		h.encoding = f.Value
	}
}

func (h *h2) step(dir Direction, b []byte, at int64) (int, error) {
	if len(b) < frameHeaderSize {
		return 0, nil
	}
	size := frameHeaderSize + int(bigEndian(b[:3]))
	if len(b) < size {
		return 0, nil
	}
	s := &h.sides[dir]
	s.source.Reset(b[:size])
	frame, err := s.framer.ReadFrame()
	if err != nil {
		return 0, fmt.Errorf("invalid HTTP/2 frame: %w", err)
	}
	id, end := frame.Header().StreamID, at+int64(size)
	switch f := frame.(type) {
	case *http2.HeadersFrame:
		s.headers = h2Headers{endsStream: f.StreamEnded()}
		err = h.headerFragment(dir, id, f.HeaderBlockFragment(), f.HeadersEnded(), end)
	case *http2.ContinuationFrame:
		err = h.headerFragment(dir, id, f.HeaderBlockFragment(), f.HeadersEnded(), end)
	case *http2.DataFrame:
		err = h.data(dir, id, f.Data(), f.StreamEnded(), end)
	case *http2.RSTStreamFrame:
		h.cancel(dir, id)
	}
	return size, err
}

func (h *h2) headerFragment(dir Direction, id uint32, fragment []byte, last bool, end int64) error {
	s := &h.sides[dir]
	_, err := s.decoder.Write(fragment)
	if err == nil && last {
		err = s.decoder.Close()
	}
	if err != nil {
		return fmt.Errorf("invalid HTTP/2 headers: %w", err)
	}
	if !last {
		return nil
	}
	stream := h.streams[id]
	if stream == nil {
		if dir == FromServer || s.headers.path == "" {
			return nil
		}
		if len(h.streams) == maxInFlight {
			return errTooManyInFlight
		}
		stream = &h2Stream{path: s.headers.path}
		h.streams[id] = stream
	}
	if b := &stream.bodies[dir]; b.decoder == nil {
		path, query, _ := strings.Cut(stream.path, "?")
		template := record.Record{Protocol: record.HTTP, Method: path, Call: uint64(id), Reply: dir == FromServer}
		if strings.HasPrefix(s.headers.contentType, "application/grpc") {
			template.Timeout = parseTimeout(s.headers.timeout)
			b.decoder = newGRPCBody(h.conn, template, s.headers.encoding)
		} else {
			decoder := &jsonBody{conn: h.conn, template: template, encoding: s.headers.encoding, query: query}
			if dir == FromClient {
				stream.proto = h.conn.newProtoCall()
			}
			b.decoder = stream.proto.body(decoder, s.headers.status)
		}
	}
	if text := grpcError(s.headers.grpcStatus, s.headers.grpcMessage); text != "" && dir == FromServer {
		h.conn.emit(record.Record{
			Protocol: record.GRPC, Method: stream.path, Call: uint64(id), Reply: true, Error: text, End: end,
		})
	}
	return h.data(dir, id, nil, s.headers.endsStream, end)
}

func (h *h2) data(dir Direction, id uint32, data []byte, last bool, end int64) error {
	stream := h.streams[id]
	if stream == nil {
		return nil
	}
	b := &stream.bodies[dir]
	h.buffered -= len(b.pending)
	err := b.write(data, end)
	if err == nil && last {
		err = b.finish(end)
	}
	if h.buffered += len(b.pending); h.buffered > 2*MaxMessage {
		return errTooLarge
	}
	if last && dir == FromServer {
		h.remove(id)
	}
	return err
}

func (h *h2) cancel(dir Direction, id uint32) {
	if dir == FromServer {
		h.remove(id)
		return
	}
	if h.reset = append(h.reset, id); len(h.reset) > maxResetStreams {
		h.remove(h.reset[0])
		h.reset = slices.Delete(h.reset, 0, 1)
	}
}

func (h *h2) remove(id uint32) {
	if stream := h.streams[id]; stream != nil {
		h.buffered -= len(stream.bodies[FromClient].pending) + len(stream.bodies[FromServer].pending)
		delete(h.streams, id)
	}
}
