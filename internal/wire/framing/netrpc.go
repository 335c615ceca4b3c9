package framing

import (
	"errors"
	"fmt"

	"raftsim/internal/wire/record"
)

// gobStream decodes a stream of gob values. In net/rpc, they alternate between a header and a body.
type gobStream struct {
	conn  *Conn
	sides [2]struct {
		types gobTypes
		// header is the header of net/rpc whose body comes next, or null.
		header record.Value
	}
}

// startsGob looks for the first message of a gob stream that sends a struct: a length, a negative type ID, and the
// start of a wireType with its StructT field.
func startsGob(b []byte) match {
	d := gobDecoder{message: b}
	length, id, field, common := d.uint(), d.int(), d.uint(), d.uint()
	switch {
	case d.err != nil && len(b) < 8:
		return undecided
	case d.err == nil && length > 4 && length < maxHead && id <= -firstGobType && field == 3 && common == 1:
		return yes
	}
	return no
}

func (g *gobStream) step(dir Direction, b []byte, at int64) (int, error) {
	s := &g.sides[dir]
	value, n, err := s.types.decode(b)
	if errors.Is(err, errGobIncomplete) {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("cannot decode a gob message: %w", err)
	}
	r := record.Record{Protocol: record.Gob, Reply: dir == FromServer, Body: value, End: at + int64(n)}
	switch {
	case s.header.Kind != record.Null:
		r.Protocol, r.Method = record.NetRPC, s.header.Get("ServiceMethod").Text
		r.Call = uint64(s.header.Get("Seq").Int) + 1
		if text := s.header.Get("Error").Text; text != "" {
			r.Body, r.Error = record.Value{}, shorten(text)
		}
		s.header = record.Value{}
	case value.Get("ServiceMethod").Kind == record.Text && value.Get("Seq").Kind == record.Int:
		s.header = value
		return n, nil
	}
	openGobEnvelope(r.Body)
	g.conn.emit(r)
	return n, nil
}

// openGobEnvelope decodes the fields that hold a gob stream of their own.
func openGobEnvelope(envelope record.Value) {
	for i, f := range envelope.Fields {
		if f.Kind != record.Text || startsGob([]byte(f.Text[:min(len(f.Text), 16)])) != yes {
			continue
		}
		var types gobTypes
		if value, n, err := types.decode([]byte(f.Text)); err == nil && n == len(f.Text) {
			envelope.Fields[i].Value = value
		}
	}
}
