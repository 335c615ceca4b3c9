// Package framing turns the bytes of a TCP connection into requests and replies with named fields. It detects the
// protocol from the first bytes, and knows nothing of Raft.
//
// Decoding is incremental and deterministic, and starts no goroutines. The records do not depend on how the bytes are
// split into writes. A connection buffers a small multiple of [MaxMessage] at most.
package framing

import (
	"errors"
	"fmt"

	"raftsim/internal/wire/record"
)

// Direction says which side of a connection wrote the bytes.
type Direction uint8

// The client is the side that dialed.
const (
	FromClient Direction = iota
	FromServer
)

// MaxMessage is the size limit for one message, before and after decompression. Snapshot data that follows a message
// is skipped, and has no limit.
const MaxMessage = 16 << 20

var (
	// ErrUnknownProtocol marks the errors of connections on which no protocol was recognized.
	ErrUnknownProtocol = errors.New("the protocol is not one that raftsim decodes")

	errTooLarge = fmt.Errorf("a message is larger than %d MiB", MaxMessage>>20)
)

// A protocol decodes both directions of a connection.
type protocol interface {
	// step decodes the next unit at the start of b, which has the stream offset at. It returns the number of bytes
	// consumed, or 0 if it needs more.
	step(dir Direction, b []byte, at int64) (int, error)
}

// Conn decodes one connection.
type Conn struct {
	schema   *Schema
	choose   Chooser
	offered  []Custom
	secrets  Secrets
	patient  bool
	protocol protocol
	inputs   [2]input
	written  [2]int64
	records  []record.Record
	failed   bool
}

// NewConn returns a decoder for a new connection. Only protobuf needs the schema, which may be nil.
func NewConn(schema *Schema) *Conn { return &Conn{schema: schema} }

// Feed decodes the next bytes that one side wrote, and returns the records that they complete. It does not retain
// data. An error may come with the records that precede it; afterwards, the connection ignores its input.
func (c *Conn) Feed(dir Direction, data []byte) ([]record.Record, error) {
	if c.failed {
		return nil, nil
	}
	undetected := c.protocol == nil
	err := c.feed(dir, data)
	if err == nil && undetected && c.protocol != nil {
		// An HTTP/2 server may write before its client does.
		err = c.feed(FromServer, nil)
	}
	if s, ok := c.protocol.(*tlsStream); ok && err == nil && s.halves[dir].closing {
		err = s.close(dir)
	}
	return c.result(err)
}

// Close notes that one side has closed the connection in order, which ends an HTTP response that has no length. An
// incomplete message is no error, because its receiver cannot decode it either.
func (c *Conn) Close(dir Direction) ([]record.Record, error) {
	switch p := c.protocol.(type) {
	case *http1:
		return c.result(p.close(dir, c.written[dir]))
	case *tlsStream:
		return c.result(p.close(dir))
	}
	return nil, nil
}

// Failed reports whether an error has ended decoding.
func (c *Conn) Failed() bool { return c.failed }

func (c *Conn) feed(dir Direction, data []byte) error {
	c.written[dir] += int64(len(data))
	return c.inputs[dir].feed(data, c.written[dir], func(b []byte, at int64) (int, error) {
		if c.protocol != nil {
			return c.protocol.step(dir, b, at)
		}
		if dir == FromServer && c.offersAll() { // in TLS, the client would have written first
			c.protocol = customStream{c, c.offered[0]}
			return c.protocol.step(dir, b, at)
		}
		if dir == FromServer {
			if len(b) > maxHead {
				return 0, c.unknownProtocol(b)
			}
			return 0, nil
		}
		preamble, err := c.detect(b)
		if c.protocol == nil || preamble > 0 {
			return preamble, err
		}
		return c.protocol.step(dir, b, at)
	})
}

func (c *Conn) result(err error) ([]record.Record, error) {
	records := c.records
	c.records = nil
	if err != nil {
		*c = Conn{failed: true}
	}
	return records, err
}

func (c *Conn) emit(r record.Record) { c.records = append(c.records, r) }

// input holds the bytes of a stream that do not form a whole unit yet.
type input struct{ pending []byte }

// feed adds data, which ends at the stream offset end, and calls step until that needs more bytes.
//
// A stream inside another, such as a chunked body, passes the outer stream's offsets. They are exact for the bytes of
// data, and so for the end of every unit that data completes.
func (in *input) feed(data []byte, end int64, step func(b []byte, at int64) (int, error)) error {
	b, buffered := data, len(in.pending) > 0
	if buffered {
		in.pending = append(in.pending, data...)
		b = in.pending
	}
	size := len(b)
	for len(b) > 0 {
		n, err := step(b, end-int64(len(b)))
		if err != nil {
			return err
		}
		if n == 0 {
			break
		}
		b = b[n:]
	}
	if len(b) > MaxMessage+maxHead {
		return errTooLarge
	}
	if !buffered || len(b) < size {
		in.pending = append([]byte(nil), b...)
	}
	return nil
}

// prefixed returns the payload that follows a big-endian length of the given width, and the size of both together.
// The size is 0 if b is incomplete.
func prefixed(b []byte, width int) (payload []byte, size int, err error) {
	if len(b) < width {
		return nil, 0, nil
	}
	length := bigEndian(b[:width])
	if length > MaxMessage {
		return nil, 0, errTooLarge
	}
	if size = width + int(length); len(b) < size {
		return nil, 0, nil
	}
	return b[width:size], size, nil
}

func bigEndian(b []byte) uint64 {
	var n uint64
	for _, digit := range b {
		n = n<<8 | uint64(digit)
	}
	return n
}
