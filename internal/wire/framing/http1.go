package framing

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"raftsim/internal/wire/record"
)

const (
	// maxHead is the size limit for the head of an HTTP message.
	maxHead = 64 << 10
	// maxInFlight is the limit on a connection's unanswered requests.
	maxInFlight = 4096
)

var errTooManyInFlight = fmt.Errorf("more than %d requests are in flight on one connection", maxInFlight)

// http1 decodes HTTP/1.0 and 1.1. net/http parses the heads. Its body readers block, so the bodies are framed here.
type http1 struct {
	conn     *Conn
	sides    [2]httpSide
	requests uint64
	// unanswered holds the requests in order, which is also the order of the responses.
	unanswered []httpRequest
	reader     *bufio.Reader
}

type httpRequest struct {
	call         uint64
	method, path string
	etcd         bool
	proto        *protoCall
}

// httpSide is the state of one direction.
type httpSide struct {
	state httpState
	// remaining counts the bytes left in a body of known length, or in a chunk.
	remaining int64
	body      body
}

type httpState uint8

const (
	inHead httpState = iota
	inSizedBody
	inUnsizedBody
	inChunkSize
	inChunk
	inChunkEnd
	inTrailer
)

func startsHTTP1(b []byte) match {
	best := no
	for _, method := range []string{"GET /", "POST /", "PUT /", "DELETE /", "PATCH /", "HEAD /", "OPTIONS ", "CONNECT "} {
		best = max(best, hasPrefix(b, method))
	}
	return best
}

func (h *http1) step(dir Direction, b []byte, at int64) (int, error) {
	s := &h.sides[dir]
	switch s.state {
	case inHead:
		return h.head(dir, b, at)
	case inUnsizedBody:
		return len(b), s.body.write(b, at+int64(len(b)))
	case inSizedBody, inChunk:
		n := min(int64(len(b)), s.remaining)
		s.remaining -= n
		if err := s.body.write(b[:n], at+n); err != nil || s.remaining > 0 {
			return int(n), err
		}
		if s.state == inChunk {
			s.state = inChunkEnd
			return int(n), nil
		}
		s.state = inHead
		return int(n), s.body.finish(at + n)
	}
	return s.chunkLine(b, at)
}

// chunkLine handles the lines around the data of a chunked body.
func (s *httpSide) chunkLine(b []byte, at int64) (int, error) {
	n := bytes.IndexByte(b, '\n') + 1
	if n == 0 {
		return 0, nil
	}
	line := strings.TrimSpace(string(b[:n]))
	switch {
	case s.state == inChunkSize:
		digits, _, _ := strings.Cut(line, ";")
		size, err := strconv.ParseUint(strings.TrimSpace(digits), 16, 62)
		if err != nil {
			return 0, fmt.Errorf("invalid HTTP chunk size %.24q", line)
		}
		if s.state, s.remaining = inChunk, int64(size); size == 0 {
			s.state = inTrailer
			return n, s.body.finish(at + int64(n))
		}
	case s.state == inChunkEnd && line != "":
		return 0, errors.New("an HTTP chunk is longer than its size")
	case s.state == inChunkEnd:
		s.state = inChunkSize
	case line == "":
		s.state = inHead
	}
	return n, nil
}

// headSize returns the length of the head with its empty line, or 0. net/rpc ends its lines with a bare line feed.
func headSize(b []byte) int {
	for n := 0; ; {
		line := bytes.IndexByte(b[n:], '\n') + 1
		if line == 0 {
			return 0
		}
		if n += line; line == 1 || line == 2 && b[n-2] == '\r' {
			return n
		}
	}
}

func (h *http1) head(dir Direction, b []byte, at int64) (int, error) {
	if b[0] == '\r' || b[0] == '\n' {
		return 1, nil
	}
	n := headSize(b[:min(len(b), maxHead)])
	if n == 0 {
		if len(b) >= maxHead {
			return 0, fmt.Errorf("the head of an HTTP message is larger than %d KiB", maxHead>>10)
		}
		return 0, nil
	}
	if h.reader == nil {
		h.reader = bufio.NewReaderSize(nil, 256)
	}
	h.reader.Reset(bytes.NewReader(b[:n]))
	if dir == FromClient {
		return n, h.request(at + int64(n))
	}
	return n, h.response(at + int64(n))
}

func (h *http1) request(end int64) error {
	r, err := http.ReadRequest(h.reader)
	if err != nil {
		return fmt.Errorf("invalid HTTP request: %w", err)
	}
	if len(h.unanswered) == maxInFlight {
		return errTooManyInFlight
	}
	h.requests++
	etcd := r.Header.Get("X-Etcd-Cluster-ID") != ""
	request := httpRequest{h.requests, r.Method, r.URL.Path, etcd, h.conn.newProtoCall()}
	h.unanswered = append(h.unanswered, request)
	s := &h.sides[FromClient]
	if request.etcd {
		s.body.decoder = etcdRequestBody(h.conn, request.path)
	} else {
		decoder := h.jsonBody(request, FromClient, r.Header)
		decoder.query = r.URL.RawQuery
		s.body.decoder = request.proto.body(decoder, 0)
	}
	return s.begin(r.ContentLength, len(r.TransferEncoding) > 0, end)
}

func (h *http1) response(end int64) error {
	r, err := http.ReadResponse(h.reader, nil)
	if err != nil {
		return fmt.Errorf("invalid HTTP response: %w", err)
	}
	if r.StatusCode == http.StatusSwitchingProtocols {
		return fmt.Errorf("%w: a connection switches to %.24q", ErrUnknownProtocol, r.Header.Get("Upgrade"))
	}
	if r.StatusCode < http.StatusOK {
		return nil
	}
	s := &h.sides[FromServer]
	// A server may report an error, such as a timeout, without a request.
	if len(h.unanswered) > 0 {
		request := h.unanswered[0]
		h.unanswered = h.unanswered[1:]
		switch {
		case request.method == http.MethodConnect && r.StatusCode == http.StatusOK:
			// The tunnel's protocol is detected like that of a new connection.
			h.conn.protocol = nil
			return nil
		case request.method == http.MethodHead:
			return nil
		case !request.etcd:
			s.body.decoder = request.proto.body(h.jsonBody(request, FromServer, r.Header), r.StatusCode)
		case r.StatusCode == http.StatusOK:
			s.body.decoder = etcdResponseBody(h.conn, request.path)
		}
	}
	return s.begin(r.ContentLength, len(r.TransferEncoding) > 0, end)
}

func (h *http1) jsonBody(request httpRequest, dir Direction, header http.Header) *jsonBody {
	return &jsonBody{
		conn:     h.conn,
		template: record.Record{Protocol: record.HTTP, Method: request.path, Call: request.call, Reply: dir == FromServer},
		encoding: header.Get("Content-Encoding"),
		form:     strings.HasPrefix(header.Get("Content-Type"), "application/x-www-form-urlencoded"),
	}
}

// begin starts a body. A negative length is unknown.
func (s *httpSide) begin(length int64, chunked bool, at int64) error {
	switch {
	case length == 0:
		return s.body.finish(at)
	case chunked:
		s.state = inChunkSize
	case length < 0:
		s.state = inUnsizedBody
	default:
		s.state, s.remaining = inSizedBody, length
	}
	return nil
}

func (h *http1) close(dir Direction, end int64) error {
	if s := &h.sides[dir]; s.state == inUnsizedBody {
		return s.body.finish(end)
	}
	return nil
}
