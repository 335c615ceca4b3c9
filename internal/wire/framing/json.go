package framing

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/internal/wire/record"
)

// maxJSONHeader is the longest header before a JSON object on a TCP stream.
const maxJSONHeader = 40

// jsonStream decodes JSON objects on a TCP stream. An object shows its own end, so one decoder serves all the usual
// framings: none, a delimiter, a line of text with a name or a length, and a binary header with a length.
type jsonStream struct {
	conn     *Conn
	scanners [2]jsonScanner
}

func startsJSON(b []byte) match {
	_, m := jsonHeader(b)
	return m
}

// jsonHeader returns the offset of the first JSON object. The bytes after the brace tell it from a length whose
// encoding contains a brace.
func jsonHeader(b []byte) (int, match) {
	for i := 0; i <= maxJSONHeader; i++ {
		if i == len(b) {
			return 0, undecided
		}
		if b[i] != '{' || !isText(b[:i]) && !hasLength(b[:i], 2, MaxMessage) {
			continue
		}
		switch rest := bytes.TrimLeft(b[i+1:], " \t\r\n"); {
		case len(rest) == 0 || len(rest) == 1 && rest[0] == '"':
			return 0, undecided
		case rest[0] == '}' || rest[0] == '"' && rest[1] >= ' ' && rest[1] != '{':
			return i, yes
		}
	}
	return 0, no
}

// isText reports whether the header is printable, apart from a leading NUL that ends the previous message.
func isText(header []byte) bool {
	return !slices.ContainsFunc(bytes.TrimPrefix(header, []byte{0}), func(c byte) bool {
		return c > '~' || c < ' ' && c != '\n' && c != '\r' && c != '\t'
	})
}

// hasLength reports whether the header contains an integer between low and high, in any usual encoding.
func hasLength(header []byte, low, high int) bool {
	within := func(n uint64) bool { return uint64(low) <= n && n <= uint64(high) }
	for i := range header {
		rest := header[i:]
		if n, size := binary.Uvarint(rest); size == len(rest) && within(n) {
			return true
		}
		if len(rest) >= 2 && (within(bigEndian(rest[:2])) || within(uint64(binary.LittleEndian.Uint16(rest)))) {
			return true
		}
		if len(rest) >= 4 && (within(bigEndian(rest[:4])) || within(uint64(binary.LittleEndian.Uint32(rest)))) {
			return true
		}
	}
	return false
}

func (j *jsonStream) step(dir Direction, b []byte, at int64) (int, error) {
	start, m := jsonHeader(b)
	if m != yes {
		// Skip a line of text, such as the "OK" that acknowledges a one-way message.
		line := bytes.IndexByte(b, '\n') + 1
		switch {
		case m == undecided:
			return 0, nil
		case line > 0 && line <= maxJSONHeader && isText(b[:line]):
			return line, nil
		case isText(b[:maxJSONHeader]) && !bytes.Contains(b[:maxJSONHeader], []byte("{")):
			return 1, nil
		}
		return 0, fmt.Errorf("a JSON stream continues with %.24q", b)
	}
	size := j.scanners[dir].scan(b[start:])
	if size == 0 {
		return 0, nil
	}
	header, end := b[:start], start+size
	r := record.Record{Protocol: record.JSON, Reply: dir == FromServer, End: at + int64(end)}
	if isText(header) {
		name := strings.Trim(string(header), "\x00\t\r\n :|,0123456789")
		r.Method = name[strings.LastIndexByte(name, '\n')+1:]
	} else if !hasLength(header, size, end+len("\r\n")) {
		return 0, fmt.Errorf("the header %q of a JSON message does not hold its length, %d", header, size)
	}
	var err error
	if r.Body, err = record.ParseJSON(b[start:end]); err != nil {
		return 0, err
	}
	j.conn.emit(r)
	return end, nil
}

// JSONLength returns the length of the JSON value at the start of b, with the white space before it, or 0 if the value
// is incomplete. open means that more bytes may follow, which could continue a number.
func JSONLength(b []byte, open bool) (int, error) {
	value := bytes.TrimLeft(b, " \t\r\n")
	space := len(b) - len(value)
	if len(value) > 0 && (value[0] == '{' || value[0] == '[') {
		if size := new(jsonScanner).scan(value); size > 0 {
			return space + size, nil
		}
		return 0, nil
	}
	var scalar json.RawMessage
	switch err := json.NewDecoder(bytes.NewReader(value)).Decode(&scalar); {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return 0, nil
	case err != nil:
		return 0, fmt.Errorf("invalid JSON: %.60q", value)
	}
	if last := scalar[len(scalar)-1]; open && len(scalar) == len(value) && last >= '0' && last <= '9' {
		return 0, nil
	}
	return space + len(scalar), nil
}

// jsonScanner finds the end of an object or array, and resumes where the previous call stopped.
type jsonScanner struct {
	offset, depth int
	inString      bool
}

// scan returns the length of the value at the start of b, or 0 if it is incomplete.
func (s *jsonScanner) scan(b []byte) int {
	for ; s.offset < len(b); s.offset++ {
		switch c := b[s.offset]; {
		case c == '"':
			s.inString = !s.inString
		case s.inString:
			if c == '\\' {
				s.offset++
			}
		case c == '{' || c == '[':
			s.depth++
		case c == '}' || c == ']':
			if s.depth--; s.depth == 0 {
				size := s.offset + 1
				*s = jsonScanner{}
				return size
			}
		}
	}
	return 0
}
