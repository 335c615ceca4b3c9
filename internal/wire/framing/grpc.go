package framing

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"raftsim/internal/wire/record"
	"raftsim/raft/raftpb"
)

var errUndescribed = errors.New("no .proto file describes it; name the file in wire.proto")

// grpcBody decodes the messages in one direction of a gRPC call. Each has a compression flag and a 4-byte length.
type grpcBody struct {
	conn     *Conn
	template record.Record
	encoding string
	// definitions is nil if the schema lacks the method.
	definitions []definition
}

func newGRPCBody(c *Conn, template record.Record, encoding string) *grpcBody {
	g := &grpcBody{conn: c, template: template, encoding: encoding}
	g.template.Protocol = record.GRPC
	g.definitions = c.schema.byPath(template.Method)
	if template.Method == raftpb.Peer_Deliver_FullMethodName {
		file := (&raftpb.Parcel{}).ProtoReflect().Descriptor().ParentFile()
		g.template.Protocol = record.Raftd
		g.definitions = []definition{{file.Services().ByName("Peer").Methods().ByName("Deliver"), file.Path()}}
	}
	return g
}

func (g *grpcBody) step(b []byte, at int64) (int, error) {
	payload, size, err := prefixed(b[1:], 4)
	if size == 0 {
		return 0, err
	}
	r := g.template
	r.End = at + int64(1+size)
	if b[0] != 0 {
		payload, err = decompress(g.encoding, payload)
	}
	if err == nil {
		r.Body, err = g.decode(payload)
	}
	if err != nil {
		r.Problem = err.Error()
	}
	if errors.Is(err, errMismatch) && slices.ContainsFunc(g.definitions[1:], func(other definition) bool {
		_, err := g.decodeAs(other, payload)
		return err == nil
	}) {
		r.Outdated = g.definitions[0].source
	}
	if errors.Is(err, errUndescribed) {
		r.Undescribed, r.Body = true, record.String(string(payload))
	}
	g.conn.emit(r)
	return 1 + size, nil
}

func (g *grpcBody) finish([]byte, int64) error { return nil }

func (g *grpcBody) decode(payload []byte) (record.Value, error) {
	// In protobuf, a brace would start a group. It is the mark of a JSON codec.
	if len(payload) > 0 && payload[0] == '{' {
		return record.ParseJSON(payload)
	}
	if g.definitions == nil {
		return record.Value{}, errUndescribed
	}
	return g.decodeAs(g.definitions[0], payload)
}

func (g *grpcBody) decodeAs(d definition, payload []byte) (record.Value, error) {
	if g.template.Reply {
		return messageType{d.Output(), d.source}.decode(payload)
	}
	return messageType{d.Input(), d.source}.decode(payload)
}

func (t messageType) decode(payload []byte) (record.Value, error) {
	m, c := dynamicpb.NewMessage(t.MessageDescriptor), protoConverter{source: t.source}
	options := proto.UnmarshalOptions{AllowPartial: true, RecursionLimit: record.MaxDepth}
	if err := options.Unmarshal(payload, m); err != nil {
		// The library varies its error texts between builds, so they are left out.
		return record.Value{}, c.mismatch(t.MessageDescriptor)
	}
	v := c.message(m)
	return v, c.err
}

var errMismatch = errors.New("it does not match")

func (c *protoConverter) mismatch(m protoreflect.MessageDescriptor) error {
	return fmt.Errorf("%w %s in %s; is that the file that the server was built from?", errMismatch, m.FullName(), c.source)
}

// protoConverter converts a protobuf message to a value, and keeps the first error.
type protoConverter struct {
	source string
	values int
	err    error
}

func (c *protoConverter) message(m protoreflect.Message) record.Value {
	fields := m.Descriptor().Fields()
	if c.values += 1 + fields.Len(); c.values > record.MaxValues {
		c.err = cmp.Or(c.err, record.ErrTooComplex)
	}
	// Unknown fields show an outdated schema, whose names cannot be trusted. An unresolved import has no fields at all.
	if len(m.GetUnknown()) > 0 && !m.Descriptor().IsPlaceholder() {
		c.err = cmp.Or(c.err, c.mismatch(m.Descriptor()))
	}
	if c.err != nil {
		return record.Value{}
	}
	object := record.Value{Kind: record.Object, Fields: make([]record.Field, 0, fields.Len())}
	for i := range fields.Len() {
		f := fields.Get(i)
		switch oneof := f.ContainingOneof(); {
		case oneof != nil && !oneof.IsSynthetic() && !m.Has(f):
		case f.Message() != nil && !f.IsList() && !m.Has(f):
			object.Fields = append(object.Fields, record.Field{Name: string(f.Name())})
		default:
			object.Fields = append(object.Fields, record.Field{Name: string(f.Name()), Value: c.field(f, m.Get(f))})
		}
	}
	return object
}

func (c *protoConverter) field(f protoreflect.FieldDescriptor, v protoreflect.Value) record.Value {
	switch {
	case f.IsList():
		if c.values += v.List().Len(); c.values > record.MaxValues {
			c.err = cmp.Or(c.err, record.ErrTooComplex)
			return record.Value{}
		}
		list := record.Value{Kind: record.List, Fields: make([]record.Field, v.List().Len())}
		for i := range list.Fields {
			list.Fields[i].Value = c.single(f, v.List().Get(i))
		}
		return list
	case f.IsMap():
		var keys []protoreflect.MapKey
		v.Map().Range(func(key protoreflect.MapKey, _ protoreflect.Value) bool {
			keys = append(keys, key)
			return true
		})
		slices.SortFunc(keys, func(a, b protoreflect.MapKey) int { return cmp.Compare(a.String(), b.String()) })
		object := record.Value{Kind: record.Object}
		for _, key := range keys {
			value := c.single(f.MapValue(), v.Map().Get(key))
			object.Fields = append(object.Fields, record.Field{Name: key.String(), Value: value})
		}
		return object
	}
	return c.single(f, v)
}

func (c *protoConverter) single(f protoreflect.FieldDescriptor, v protoreflect.Value) record.Value {
	switch f.Kind() {
	case protoreflect.MessageKind, protoreflect.GroupKind:
		return c.message(v.Message())
	case protoreflect.BoolKind:
		return record.Boolean(v.Bool())
	case protoreflect.StringKind:
		return record.String(v.String())
	case protoreflect.BytesKind:
		return record.String(string(v.Bytes()))
	case protoreflect.EnumKind:
		if named := f.Enum().Values().ByNumber(v.Enum()); named != nil {
			return record.String(string(named.Name()))
		}
		return record.Integer(int64(v.Enum()))
	case protoreflect.FloatKind, protoreflect.DoubleKind:
		return float(v.Float())
	case protoreflect.Uint32Kind, protoreflect.Uint64Kind, protoreflect.Fixed32Kind, protoreflect.Fixed64Kind:
		return record.Integer(int64(v.Uint()))
	}
	return record.Integer(v.Int())
}

func float(f float64) record.Value { return record.Number(strconv.FormatFloat(f, 'f', -1, 64)) }
