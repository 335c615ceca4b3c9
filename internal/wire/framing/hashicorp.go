package framing

import (
	"errors"
	"fmt"

	"github.com/tinylib/msgp/msgp"

	"raftsim/internal/wire/record"
)

// hashicorpMethods names the RPCs by their first byte.
var hashicorpMethods = [...]string{"AppendEntries", "RequestVote", "InstallSnapshot", "TimeoutNow", "RequestPreVote"}

// hashicorpConfiguration is the type of the entries whose data is msgpack too.
const hashicorpConfiguration = 5

// hashicorp decodes hashicorp/raft's NetworkTransport. A request is a type byte and a msgpack map. A reply is an error
// string and a map. Requests may be pipelined, and are answered in order.
type hashicorp struct {
	conn              *Conn
	requests, replies uint64
	unanswered        []string
	// snapshot counts the bytes of snapshot data that are still to follow a request.
	snapshot int64
}

// startsHashicorp looks for a type byte, a short map, and a short key that is the name of an exported Go field.
func startsHashicorp(b []byte) match {
	for i, bounds := range [][2]byte{{0, byte(len(hashicorpMethods) - 1)}, {0x81, 0x8f}, {0xa1, 0xbf}, {'A', 'Z'}} {
		if i == len(b) {
			return undecided
		}
		if b[i] < bounds[0] || b[i] > bounds[1] {
			return no
		}
	}
	return yes
}

func (h *hashicorp) step(dir Direction, b []byte, at int64) (int, error) {
	d := msgpackDecoder{rest: b}
	var r record.Record
	var err error
	switch {
	case dir == FromServer:
		r, err = h.reply(&d)
	case h.snapshot > 0:
		n := min(h.snapshot, int64(len(b)))
		h.snapshot -= n
		return int(n), nil
	default:
		r, err = h.request(&d)
	}
	if errors.Is(err, msgp.ErrShortBytes) {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("cannot decode a message of hashicorp/raft: %w", err)
	}
	n := len(b) - len(d.rest)
	r.Protocol, r.End = record.Hashicorp, at+int64(n)
	h.conn.emit(r)
	return n, nil
}

func (h *hashicorp) request(d *msgpackDecoder) (record.Record, error) {
	if int(d.rest[0]) >= len(hashicorpMethods) {
		return record.Record{}, fmt.Errorf("unknown RPC type %d", d.rest[0])
	}
	if len(h.unanswered) == maxInFlight {
		return record.Record{}, errTooManyInFlight
	}
	method := hashicorpMethods[d.rest[0]]
	d.rest = d.rest[1:]
	body, err := d.value(0)
	if err != nil {
		return record.Record{}, err
	}
	if method == "InstallSnapshot" {
		h.snapshot = body.Get("Size").Int
		openMsgpack(body, "Configuration")
	}
	for _, entry := range body.Get("Entries").Fields {
		if entry.Get("Type").Int == hashicorpConfiguration {
			openMsgpack(entry.Value, "Data")
		}
	}
	h.requests++
	h.unanswered = append(h.unanswered, method)
	return record.Record{Method: method, Call: h.requests, Body: body}, nil
}

// openMsgpack decodes the named field, which holds msgpack of its own.
func openMsgpack(object record.Value, name string) {
	for i, f := range object.Fields {
		if f.Name == name {
			d := msgpackDecoder{rest: []byte(f.Text)}
			if inner, err := d.value(0); err == nil {
				object.Fields[i].Value = inner
			}
		}
	}
}

// reply decodes a reply. One with an error gets a null body, because the caller ignores the body too.
func (h *hashicorp) reply(d *msgpackDecoder) (record.Record, error) {
	failure, err := d.value(0)
	if err != nil {
		return record.Record{}, err
	}
	body, err := d.value(0)
	if err != nil {
		return record.Record{}, err
	}
	if len(h.unanswered) == 0 {
		return record.Record{}, errors.New("a reply has no request")
	}
	if failure.Text != "" {
		body = record.Value{}
	}
	method := h.unanswered[0]
	h.unanswered = h.unanswered[1:]
	h.replies++
	return record.Record{Method: method, Call: h.replies, Reply: true, Body: body, Error: shorten(failure.Text)}, nil
}

// msgpackDecoder converts msgpack to values. It returns [msgp.ErrShortBytes] if the input is incomplete.
type msgpackDecoder struct {
	rest   []byte
	values int
}

func (d *msgpackDecoder) value(depth int) (v record.Value, err error) {
	if d.values++; depth > record.MaxDepth || d.values > record.MaxValues {
		return v, record.ErrTooComplex
	}
	if len(d.rest) == 0 {
		return v, msgp.ErrShortBytes
	}
	var text []byte
	switch kind := msgp.NextType(d.rest); kind {
	case msgp.MapType, msgp.ArrayType:
		return d.fields(kind == msgp.MapType, depth)
	case msgp.BoolType:
		var b bool
		b, d.rest, err = msgp.ReadBoolBytes(d.rest)
		return record.Boolean(b), err
	case msgp.IntType:
		v.Kind = record.Int
		v.Int, d.rest, err = msgp.ReadInt64Bytes(d.rest)
		return v, err
	case msgp.UintType:
		var n uint64
		n, d.rest, err = msgp.ReadUint64Bytes(d.rest)
		return record.Integer(int64(n)), err
	case msgp.StrType:
		text, d.rest, err = msgp.ReadStringZC(d.rest)
	case msgp.BinType:
		text, d.rest, err = msgp.ReadBytesZC(d.rest)
	default:
		d.rest, err = msgp.Skip(d.rest)
		return v, err
	}
	return record.String(string(text)), err
}

func (d *msgpackDecoder) fields(named bool, depth int) (record.Value, error) {
	v, readHeader := record.Value{Kind: record.List}, msgp.ReadArrayHeaderBytes
	if named {
		v.Kind, readHeader = record.Object, msgp.ReadMapHeaderBytes
	}
	count, rest, err := readHeader(d.rest)
	d.rest = rest
	v.Fields = make([]record.Field, 0, min(count, 16))
	for ; count > 0 && err == nil; count-- {
		var key, value record.Value
		if named {
			key, err = d.value(depth + 1)
		}
		if err == nil {
			value, err = d.value(depth + 1)
		}
		v.Fields = append(v.Fields, record.Field{Name: key.Text, Value: value})
	}
	return v, err
}
