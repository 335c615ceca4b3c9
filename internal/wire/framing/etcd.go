package framing

import (
	"errors"
	"fmt"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"raftsim/internal/wire/record"
)

// etcd's rafthttp sends raftpb.Message in four ways: on two long responses to GET requests, as the body of a POST, and
// before the database in a snapshot's POST. The formats are the same from 3.4 to 3.7.

func etcdRequestBody(c *Conn, path string) bodyDecoder {
	switch path {
	case "/raft":
		return etcdPipeline{c}
	case "/raft/snapshot":
		return &etcdStream{conn: c, single: true}
	}
	return nil
}

func etcdResponseBody(c *Conn, path string) bodyDecoder {
	switch {
	case strings.HasPrefix(path, "/raft/stream/message/"):
		return &etcdStream{conn: c}
	case strings.HasPrefix(path, "/raft/stream/msgapp/"):
		return &etcdAppendStream{conn: c}
	}
	return nil
}

// etcdPipeline decodes a body that is one message.
type etcdPipeline struct{ conn *Conn }

func (etcdPipeline) step([]byte, int64) (int, error) { return 0, nil }

func (p etcdPipeline) finish(rest []byte, end int64) error {
	_, err := emitEtcd(p.conn, rest, end)
	return err
}

// etcdStream decodes messages with 8-byte lengths.
type etcdStream struct {
	conn *Conn
	// single is set if snapshot data follows the first message.
	single, started bool
}

func (s *etcdStream) step(b []byte, at int64) (int, error) {
	if s.single && s.started {
		return len(b), nil
	}
	payload, size, err := prefixed(b, 8)
	if size > 0 {
		s.started = true
		_, err = emitEtcd(s.conn, payload, at+int64(size))
	}
	return size, err
}

func (*etcdStream) finish([]byte, int64) error { return nil }

// etcdAppendStream decodes msgappv2, which omits the fields that follow from the previous message.
type etcdAppendStream struct {
	conn        *Conn
	term, index int64
}

// The first byte of a msgappv2 frame.
const (
	etcdKeepAlive = iota
	etcdEntriesOnly
	etcdWholeMessage
)

func (s *etcdAppendStream) step(b []byte, at int64) (int, error) {
	switch b[0] {
	case etcdKeepAlive:
		return 1, nil
	case etcdEntriesOnly:
		return s.entries(b, at)
	case etcdWholeMessage:
		payload, size, err := prefixed(b[1:], 8)
		if size == 0 {
			return 0, err
		}
		m, err := emitEtcd(s.conn, payload, at+int64(1+size))
		s.term, s.index = m.Get("term").Int, m.Get("index").Int
		if entries := m.Get("entries").Fields; len(entries) > 0 {
			s.index = entries[len(entries)-1].Get("Index").Int
		}
		return 1 + size, err
	}
	return 0, fmt.Errorf("unknown frame type %d in etcd's msgappv2 stream", b[0])
}

// entries decodes a count, that many entries with their lengths, and the commit index.
func (s *etcdAppendStream) entries(b []byte, at int64) (int, error) {
	const msgApp = 3
	n := 1 + 8
	if len(b) < n {
		return 0, nil
	}
	var payloads [][]byte
	for count := bigEndian(b[1:n]); count > 0; count-- {
		payload, size, err := prefixed(b[n:], 8)
		if size == 0 {
			return 0, err
		}
		payloads, n = append(payloads, payload), n+size
	}
	if n += 8; len(b) < n {
		return 0, nil
	}
	entries := record.Value{Kind: record.List, Fields: make([]record.Field, len(payloads))}
	budget := record.MaxValues
	for i, payload := range payloads {
		var err error
		if entries.Fields[i].Value, err = decodeEtcd(etcdEntry, payload, &budget); err != nil {
			return 0, err
		}
	}
	s.conn.emit(record.Record{Protocol: record.Etcd, End: at + int64(n), Body: record.Value{
		Kind: record.Object,
		Fields: []record.Field{
			{Name: "type", Value: record.Integer(msgApp)},
			{Name: "term", Value: record.Integer(s.term)},
			{Name: "logTerm", Value: record.Integer(s.term)},
			{Name: "index", Value: record.Integer(s.index)},
			{Name: "entries", Value: entries},
			{Name: "commit", Value: record.Integer(int64(bigEndian(b[n-8 : n])))},
			{Name: "reject", Value: record.Integer(0)},
		},
	}})
	s.index += int64(len(payloads))
	return n, nil
}

func (*etcdAppendStream) finish([]byte, int64) error { return nil }

func emitEtcd(c *Conn, payload []byte, end int64) (record.Value, error) {
	budget := record.MaxValues
	m, err := decodeEtcd(etcdMessage, payload, &budget)
	if err == nil {
		c.emit(record.Record{Protocol: record.Etcd, Body: m, End: end})
	}
	return m, err
}

// etcdField describes a field of raftpb. A table decodes several times faster than dynamic messages do, and needs no
// descriptors, so etcd may be started by a script.
type etcdField struct {
	number protowire.Number
	name   string
	kind   record.Kind
	fields []etcdField
}

var (
	etcdEntry = []etcdField{
		{1, "Type", record.Int, nil}, {2, "Term", record.Int, nil}, {3, "Index", record.Int, nil},
		{4, "Data", record.Text, nil},
	}
	etcdSnapshot = []etcdField{
		{2, "metadata", record.Object, []etcdField{{2, "index", record.Int, nil}, {3, "term", record.Int, nil}}},
	}
	etcdMessage = []etcdField{
		{1, "type", record.Int, nil}, {4, "term", record.Int, nil}, {5, "logTerm", record.Int, nil},
		{6, "index", record.Int, nil}, {7, "entries", record.List, etcdEntry}, {8, "commit", record.Int, nil},
		{9, "snapshot", record.Object, etcdSnapshot}, {10, "reject", record.Int, nil},
		{11, "rejectHint", record.Int, nil},
	}
	errEtcdMessage = errors.New("a message of etcd's peer protocol is not a valid raftpb.Message")
)

// decodeEtcd decodes the listed fields, and deducts them from the budget of values.
func decodeEtcd(fields []etcdField, b []byte, budget *int) (record.Value, error) {
	if *budget -= len(fields); *budget < 0 {
		return record.Value{}, record.ErrTooComplex
	}
	object := record.Value{Kind: record.Object, Fields: make([]record.Field, len(fields))}
	for i, f := range fields {
		object.Fields[i] = record.Field{Name: f.name, Value: record.Value{Kind: f.kind}}
	}
	for len(b) > 0 {
		number, wireType, size := protowire.ConsumeField(b)
		if size < 0 {
			return record.Value{}, errEtcdMessage
		}
		_, _, tagSize := protowire.ConsumeTag(b)
		for i, f := range fields {
			if f.number != number {
				continue
			}
			if err := f.decode(&object.Fields[i].Value, wireType, b[tagSize:size], budget); err != nil {
				return record.Value{}, err
			}
		}
		b = b[size:]
	}
	return object, nil
}

// decode stores a value that protowire has already found well-formed.
func (f *etcdField) decode(v *record.Value, wireType protowire.Type, b []byte, budget *int) error {
	if f.kind == record.Int && wireType == protowire.VarintType {
		n, _ := protowire.ConsumeVarint(b)
		v.Int = int64(n)
		return nil
	}
	if f.kind == record.Int || wireType != protowire.BytesType {
		return errEtcdMessage
	}
	payload, _ := protowire.ConsumeBytes(b)
	if f.kind == record.Text {
		v.Text = string(payload)
		return nil
	}
	nested, err := decodeEtcd(f.fields, payload, budget)
	if f.kind == record.List {
		v.Fields = append(v.Fields, record.Field{Value: nested})
	} else {
		*v = nested
	}
	return err
}
