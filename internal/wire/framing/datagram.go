package framing

import (
	"bytes"
	"fmt"

	"raftsim/internal/wire/record"
)

// Datagram decodes the JSON objects in a UDP datagram. Each may have a header, as on a TCP stream. An error wraps
// [ErrUnknownProtocol] if the datagram does not begin like JSON.
func Datagram(data []byte) ([]record.Record, error) {
	if len(data) == 0 || startsJSON(data) != yes {
		return nil, fmt.Errorf("%w: a datagram begins with %.24q", ErrUnknownProtocol, data)
	}
	c := &Conn{}
	c.protocol = &jsonStream{conn: c}
	// Programs in C often send a whole buffer, and a line of text may end in any way.
	if err := c.feed(FromClient, bytes.TrimRight(data, "\x00\t\r\n ")); err != nil {
		return nil, err
	}
	if rest := c.inputs[FromClient].pending; bytes.ContainsRune(rest, '{') {
		return nil, fmt.Errorf("a datagram ends within the JSON object %.24q", rest)
	}
	for i := range c.records {
		c.records[i].Protocol = record.Datagram
	}
	return c.records, nil
}
