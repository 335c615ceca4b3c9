package framing

import (
	"bytes"
	"cmp"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"
	"strings"

	"raftsim/internal/wire/record"
)

// A bodyDecoder decodes the body of an HTTP request or response.
type bodyDecoder interface {
	// step is as in [protocol].
	step(b []byte, at int64) (int, error)
	// finish receives the bytes that step left when the body ends, at the stream offset end.
	finish(rest []byte, end int64) error
}

// body is an HTTP body in progress. It discards its bytes if it has no decoder.
type body struct {
	input
	decoder bodyDecoder
}

func (b *body) write(data []byte, end int64) error {
	if b.decoder == nil {
		return nil
	}
	return b.feed(data, end, b.decoder.step)
}

func (b *body) finish(end int64) error {
	ended := *b
	*b = body{}
	if ended.decoder == nil {
		return nil
	}
	return ended.decoder.finish(ended.pending, end)
}

// jsonBody decodes a body of JSON values. It emits each at its last byte, because a receiver need not wait for the end
// of the body. Other bodies are not errors: nodes also forward their clients' requests.
type jsonBody struct {
	conn     *Conn
	template record.Record
	encoding string
	query    string
	form     bool
	scanner  jsonScanner
	// emitted is set once the body has produced a record, and opaque once it has turned out not to be JSON.
	emitted, opaque bool
	// unmatched says why the schema does not decode a binary body. It is nil if no message has a term.
	unmatched error
}

// mayBeProtobuf reports whether a body is a request that starts with an integer field 1, as etcd's raftpb.Message does.
// Applications post that message under any content type, and it is recognized without a schema.
func (j *jsonBody) mayBeProtobuf(b []byte) bool {
	const firstTag = 0x08
	return !j.template.Reply && !j.emitted && len(b) > 0 && len(b) <= MaxMessage/2 && b[0] == firstTag
}

func (j *jsonBody) step(b []byte, at int64) (int, error) {
	switch {
	case j.opaque:
		return len(b), nil
	case compressed(j.encoding), j.mayBeProtobuf(b):
		return 0, nil
	case b[0] == ' ' || b[0] == '\t' || b[0] == '\r' || b[0] == '\n':
		return 1, nil
	case b[0] == '{' || b[0] == '[':
		size := j.scanner.scan(b)
		if size > 0 {
			value, err := record.ParseJSON(b[:size])
			j.emit(value, err, at+int64(size))
		}
		return size, nil
	case j.form:
		return 0, nil
	}
	j.opaque = true
	return len(b), nil
}

func (j *jsonBody) finish(rest []byte, end int64) error {
	switch {
	case compressed(j.encoding) && len(rest) > 0:
		var value record.Value
		plain, err := decompress(j.encoding, rest)
		if err == nil {
			value, err = record.ParseJSON(plain)
		}
		j.emit(value, err, end)
	case j.emitted || j.template.Reply:
	case j.mayBeProtobuf(rest):
		j.template.Protocol, j.template.Undescribed = record.HTTPProto, true
		j.emit(record.String(string(rest)), fmt.Errorf("the body is not JSON, and %w", cmp.Or(j.unmatched, errUndescribed)),
			end)
	case j.unmatched != nil:
		j.emit(record.Value{}, fmt.Errorf("the body is not JSON, and %w", j.unmatched), end)
	case j.opaque || len(rest) > 0 && !j.form:
		j.emit(record.Value{}, errors.New("the body is not JSON"), end)
	case len(rest) > 0 || j.query != "":
		value, err := parseForm(j.query + "&" + string(rest))
		j.emit(value, err, end)
	}
	return nil
}

func (j *jsonBody) emit(value record.Value, err error, end int64) {
	r := j.template
	r.Body, r.End = value, end
	if err != nil {
		r.Problem = err.Error()
	}
	j.emitted = true
	j.conn.emit(r)
}

// parseForm decodes the parameters of a URL or a form, which some servers use for requests without entries.
func parseForm(form string) (record.Value, error) {
	values, err := url.ParseQuery(form)
	object := record.Value{Kind: record.Object}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		object.Fields = append(object.Fields, record.Field{Name: name, Value: record.Number(values.Get(name))})
	}
	return object, err
}

func compressed(encoding string) bool { return encoding != "" && encoding != "identity" }

func decompress(encoding string, data []byte) ([]byte, error) {
	var r io.Reader
	var err error
	switch strings.ToLower(encoding) {
	case "gzip":
		r, err = gzip.NewReader(bytes.NewReader(data))
	case "deflate":
		r, err = zlib.NewReader(bytes.NewReader(data))
	case rawDeflate:
		r = flate.NewReader(bytes.NewReader(data))
	default:
		return nil, fmt.Errorf("it is compressed with %.20q; use gzip or no compression", encoding)
	}
	if err == nil {
		data, err = io.ReadAll(io.LimitReader(r, MaxMessage+1))
	}
	if err != nil {
		return nil, fmt.Errorf("invalid %s data: %w", encoding, err)
	}
	if len(data) > MaxMessage {
		return nil, errTooLarge
	}
	return data, nil
}

// rawDeflate names the format of RFC 1951 without a header. HTTP's "deflate" is the zlib format of RFC 1950.
const rawDeflate = "raw deflate"

// Inflate decompresses gzip, zlib or raw DEFLATE data to at most [MaxMessage] bytes.
func Inflate(data []byte) ([]byte, error) {
	const methodMask, deflateMethod, headerModulus = 0x8f, 8, 31 // RFC 1950 §2.2
	switch {
	case bytes.HasPrefix(data, []byte("\x1f\x8b")):
		return decompress("gzip", data)
	case len(data) >= 2 && data[0]&methodMask == deflateMethod && bigEndian(data[:2])%headerModulus == 0:
		return decompress("deflate", data)
	}
	return decompress(rawDeflate, data)
}
