package framing

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/bits"
	"slices"
	"strconv"

	"raftsim/internal/wire/record"
)

// This file decodes gob from the type definitions in the stream, as "Encoding Details" in encoding/gob specifies.
// That package itself needs the Go types, and cannot decode an interface value whose type is not registered.

// The predefined type IDs, and IDs of our own for the parts of a type definition.
const (
	gobBool = 1 + iota
	gobInt
	gobUint
	gobFloat
	gobBytes
	gobString
	gobComplex
	gobInterface

	gobWireType
	gobArrayType
	gobCommonType
	gobSliceType
	gobStructType
	gobFieldType
	gobFieldTypes
	gobMapType
	gobOpaqueType

	firstGobType = 64
)

// maxGobFields limits the types and struct fields that one stream defines, and maxGobName the length of their names.
const (
	maxGobFields = 1 << 14
	maxGobName   = 1 << 10
)

var (
	errGobIncomplete = errors.New("incomplete gob value")
	errGobCorrupt    = errors.New("a length or field number is out of range")
)

// gobType is a struct (Object), a slice or array (List), a map (List with a key), or a type with its own encoding
// (Text).
type gobType struct {
	kind         record.Kind
	key, element int64
	fields       []gobField
}

type gobField struct {
	name string
	id   int64
}

// gobBootstrap describes the values that define types.
var gobBootstrap = map[int64]*gobType{
	gobWireType: gobStruct(gobField{"array", gobArrayType}, gobField{"slice", gobSliceType},
		gobField{"struct", gobStructType}, gobField{"map", gobMapType},
		gobField{"opaque", gobOpaqueType}, gobField{"opaque", gobOpaqueType}, gobField{"opaque", gobOpaqueType}),
	gobArrayType:  gobStruct(gobField{"", gobCommonType}, gobField{"element", gobInt}, gobField{"length", gobInt}),
	gobCommonType: gobStruct(gobField{"name", gobString}, gobField{"id", gobInt}),
	gobSliceType:  gobStruct(gobField{"", gobCommonType}, gobField{"element", gobInt}),
	gobStructType: gobStruct(gobField{"", gobCommonType}, gobField{"fields", gobFieldTypes}),
	gobFieldType:  gobStruct(gobField{"name", gobString}, gobField{"id", gobInt}),
	gobFieldTypes: {kind: record.List, element: gobFieldType},
	gobMapType:    gobStruct(gobField{"", gobCommonType}, gobField{"key", gobInt}, gobField{"element", gobInt}),
	gobOpaqueType: gobStruct(gobField{"", gobCommonType}),
}

func gobStruct(fields ...gobField) *gobType { return &gobType{kind: record.Object, fields: fields} }

// gobTypes holds the types that a stream has defined.
type gobTypes struct {
	byID   map[int64]*gobType
	fields int
}

// decode returns the next value and its size, with the type definitions before it. After [errGobIncomplete], it may be
// called again with more bytes.
func (t *gobTypes) decode(b []byte) (record.Value, int, error) {
	d := gobDecoder{types: t, stream: b}
	v := d.topLevel(d.typeSequence(false), 0)
	if d.err == nil && len(d.message) > 0 {
		d.err = errGobCorrupt
	}
	return v, len(b) - len(d.stream), d.err
}

// gobDecoder decodes one value. After the first error, its methods return zero values.
type gobDecoder struct {
	types *gobTypes
	// message is the rest of the current message, and stream is the input after it.
	message, stream []byte
	values          int
	err             error
}

func (d *gobDecoder) fail(err error) {
	d.err = cmp.Or(d.err, err)
	d.message = nil
}

func (d *gobDecoder) take(n uint64) []byte {
	if n > uint64(len(d.message)) {
		d.fail(errGobCorrupt)
		return nil
	}
	b := d.message[:n]
	d.message = d.message[n:]
	return b
}

func (d *gobDecoder) uint() uint64 {
	first := bigEndian(d.take(1))
	if first < 0x80 {
		return first
	}
	if 0x100-first > 8 {
		d.fail(errGobCorrupt)
	}
	return bigEndian(d.take(0x100 - first))
}

func (d *gobDecoder) int() int64 {
	u := d.uint()
	if u&1 != 0 {
		return ^int64(u >> 1)
	}
	return int64(u >> 1)
}

func (d *gobDecoder) nextMessage() {
	prefix := gobDecoder{message: d.stream}
	switch length := prefix.uint(); {
	case prefix.err != nil && len(d.stream) > 8:
		d.fail(prefix.err)
	case length > MaxMessage:
		d.fail(errTooLarge)
	case prefix.err != nil || length > uint64(len(prefix.message)):
		d.fail(errGobIncomplete)
	default:
		d.message, d.stream = prefix.message[:length], prefix.message[length:]
	}
}

// typeSequence reads type definitions, and returns the type of the value that follows them. A definition inside an
// interface value ends the current message, or is followed by a length if that value is nested in another.
func (d *gobDecoder) typeSequence(inInterface bool) int64 {
	for d.err == nil {
		if len(d.message) == 0 {
			d.nextMessage()
		}
		id := d.int()
		if id >= 0 {
			return id
		}
		d.define(-id)
		if len(d.message) > 0 {
			if !inInterface {
				d.fail(errGobCorrupt)
			}
			d.uint()
		}
	}
	return 0
}

func (d *gobDecoder) define(id int64) {
	definition := d.value(gobWireType, 0)
	// A known type is defined again when an incomplete value is retried.
	if d.err != nil || d.types.byID[id] != nil {
		return
	}
	if id < firstGobType || len(definition.Fields) != 1 {
		d.fail(fmt.Errorf("invalid definition of type %d", id))
		return
	}
	body := definition.Fields[0]
	t := &gobType{kind: record.List, key: body.Get("key").Int, element: body.Get("element").Int}
	switch body.Name {
	case "opaque":
		t.kind = record.Text
	case "struct":
		t.kind = record.Object
		for _, f := range body.Get("fields").Fields {
			if len(f.Get("name").Text) > maxGobName {
				d.fail(errGobCorrupt)
			}
			t.fields = append(t.fields, gobField{f.Get("name").Text, f.Get("id").Int})
		}
	}
	if d.types.fields += 1 + len(t.fields); d.types.fields > maxGobFields {
		d.fail(record.ErrTooComplex)
	}
	if d.types.byID == nil {
		d.types.byID = map[int64]*gobType{}
	}
	d.types.byID[id] = t
}

func (d *gobDecoder) lookup(id int64) *gobType {
	if id < firstGobType {
		return gobBootstrap[id]
	}
	return d.types.byID[id]
}

// topLevel decodes a value that follows its type ID. A zero precedes every value other than a struct.
func (d *gobDecoder) topLevel(id int64, depth int) record.Value {
	if t := d.lookup(id); (t == nil || t.kind != record.Object) && d.uint() != 0 {
		d.fail(errGobCorrupt)
	}
	return d.value(id, depth)
}

func (d *gobDecoder) value(id int64, depth int) record.Value {
	if d.values++; depth > record.MaxDepth || d.values > record.MaxValues {
		d.fail(record.ErrTooComplex)
	}
	if d.err != nil {
		return record.Value{}
	}
	switch id {
	case gobBool:
		return record.Boolean(d.uint() != 0)
	case gobInt:
		return record.Integer(d.int())
	case gobUint:
		return record.Integer(int64(d.uint()))
	case gobFloat:
		return float(math.Float64frombits(bits.ReverseBytes64(d.uint())))
	case gobBytes, gobString:
		return record.String(string(d.take(d.uint())))
	case gobComplex:
		parts := []record.Field{{Value: d.value(gobFloat, depth)}, {Value: d.value(gobFloat, depth)}}
		return record.Value{Kind: record.List, Fields: parts}
	case gobInterface:
		if name := d.take(d.uint()); len(name) == 0 {
			return record.Value{}
		}
		concrete := d.typeSequence(true)
		d.uint() // the length of the value
		return d.topLevel(concrete, depth+1)
	}
	switch t := d.lookup(id); {
	case t == nil:
		d.fail(fmt.Errorf("type %d is not defined", id))
		return record.Value{}
	case t.kind == record.Text:
		return d.value(gobBytes, depth)
	case t.kind == record.Object:
		return d.structure(t, depth)
	default:
		return d.collection(t, depth)
	}
}

func (d *gobDecoder) structure(t *gobType, depth int) record.Value {
	object := record.Value{Kind: record.Object}
	next := 0
	for delta := d.uint(); delta != 0; delta = d.uint() {
		if delta > uint64(len(t.fields)-next) {
			d.fail(errGobCorrupt)
			break
		}
		number := next + int(delta) - 1
		object.Fields = d.appendZeros(object.Fields, t.fields[next:number])
		f := t.fields[number]
		object.Fields = append(object.Fields, record.Field{Name: f.name, Value: d.value(f.id, depth+1)})
		next = number + 1
	}
	object.Fields = d.appendZeros(object.Fields, t.fields[next:])
	return object
}

// appendZeros restores omitted fields. An omitted struct was a nil pointer, and stays absent.
func (d *gobDecoder) appendZeros(to []record.Field, omitted []gobField) []record.Field {
	d.values += len(omitted)
	for _, f := range omitted {
		var kind record.Kind
		switch t := d.lookup(f.id); {
		case f.id == gobBool:
			kind = record.Bool
		case f.id == gobInt || f.id == gobUint || f.id == gobFloat:
			kind = record.Int
		case f.id == gobBytes || f.id == gobString:
			kind = record.Text
		case t != nil && t.kind == record.List && t.key == 0:
			kind = record.List
		default:
			continue
		}
		to = append(to, record.Field{Name: f.name, Value: record.Value{Kind: kind}})
	}
	return to
}

// collection decodes a slice, an array or a map. A map becomes an object with sorted fields.
func (d *gobDecoder) collection(t *gobType, depth int) record.Value {
	v := record.Value{Kind: record.List}
	for count := d.uint(); count > 0 && d.err == nil; count-- {
		var f record.Field
		if t.key != 0 {
			key := d.value(t.key, depth+1)
			if f.Name = key.Text; key.Kind == record.Int {
				f.Name = strconv.FormatInt(key.Int, 10)
			}
		}
		f.Value = d.value(t.element, depth+1)
		v.Fields = append(v.Fields, f)
	}
	if t.key != 0 {
		v.Kind = record.Object
		slices.SortStableFunc(v.Fields, func(a, b record.Field) int { return cmp.Compare(a.Name, b.Name) })
	}
	return v
}
