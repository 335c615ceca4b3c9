package serverclient

import (
	"bytes"
	"errors"
	"io"
	"strconv"
	"strings"
)

// This file decodes the Redis serialization protocol. A connection has RESP2 until the client asks for RESP3, but some
// servers send its types unasked, so both are accepted.

// maxRESPDepth bounds the nesting of aggregates.
const maxRESPDepth = 32

var errNotRESP = errors.New("is no reply of the Redis protocol")

// respValue is a decoded value.
type respValue struct {
	// kind is the first byte of its encoding, and raw the whole encoding without the last CRLF.
	kind byte
	raw  []byte
	// text is the content of a value that is no aggregate.
	text     string
	isNull   bool
	elements []respValue
}

func (v *respValue) isError() bool     { return v.kind == '-' || v.kind == '!' }
func (v *respValue) isAggregate() bool { return strings.IndexByte("*%~>|", v.kind) >= 0 && !v.isNull }

// firstError returns the value itself or a nested one if that is an error, or nil.
func (v *respValue) firstError() *respValue {
	if v.isError() {
		return v
	}
	for i := range v.elements {
		if found := v.elements[i].firstError(); found != nil {
			return found
		}
	}
	return nil
}

// decodeRESP returns the first value that is neither a push nor an attribute, which are not replies. Its error is
// io.ErrUnexpectedEOF if more input may complete that value.
func decodeRESP(input []byte, depth int) (v respValue, rest []byte, err error) {
	for {
		v, input, err = decodeAnyRESP(input, depth)
		if err != nil || v.kind != '>' && v.kind != '|' {
			return v, input, err
		}
	}
}

func decodeAnyRESP(input []byte, depth int) (v respValue, rest []byte, err error) {
	if len(input) > 0 && strings.IndexByte("+-:_#,($!=*%~>|", input[0]) < 0 || depth > maxRESPDepth {
		return v, nil, errNotRESP
	}
	line, rest, complete := bytes.Cut(input, []byte("\r\n"))
	if !complete {
		return v, nil, io.ErrUnexpectedEOF
	}
	v = respValue{kind: line[0], text: string(line[1:])}
	switch {
	case string(line) == "$-1" || string(line) == "*-1" || string(line) == "_":
		v.text, v.isNull = "", true
	case v.kind == '$' || v.kind == '!' || v.kind == '=':
		rest, err = v.decodeBulk(rest)
	case v.isAggregate():
		rest, err = v.decodeElements(rest, depth)
	}
	if err != nil {
		return v, nil, err
	}
	v.raw = input[:len(input)-len(rest)-len("\r\n")]
	return v, rest, nil
}

// length parses the number in the first line of a bulk value or an aggregate.
func (v *respValue) length() (int, error) {
	n, err := strconv.ParseUint(v.text, 10, 29)
	if err != nil {
		return 0, errNotRESP
	}
	return int(n), nil
}

func (v *respValue) decodeBulk(input []byte) (rest []byte, err error) {
	size, err := v.length()
	switch {
	case err != nil:
		return nil, err
	case len(input) < size+len("\r\n"):
		return nil, io.ErrUnexpectedEOF
	case !bytes.HasPrefix(input[size:], []byte("\r\n")):
		return nil, errNotRESP
	}
	v.text = string(input[:size])
	if v.kind == '=' { // a verbatim string starts with its format
		v.text = v.text[min(len("txt:"), size):]
	}
	return input[size+len("\r\n"):], nil
}

func (v *respValue) decodeElements(input []byte, depth int) (rest []byte, err error) {
	count, err := v.length()
	if v.kind == '%' || v.kind == '|' {
		count *= 2
	}
	v.text = ""
	for err == nil && len(v.elements) < count {
		var element respValue
		element, input, err = decodeRESP(input, depth+1)
		v.elements = append(v.elements, element)
	}
	return input, err
}
