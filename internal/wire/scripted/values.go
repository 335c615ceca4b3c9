package scripted

import (
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"

	"go.starlark.net/starlark"

	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/record"
)

// helpers returns the functions that a decoder has besides Starlark's own.
func helpers() starlark.StringDict {
	all := meteringHelpers()
	add := func(name string, f func(b *budget, data string) (starlark.Value, error)) {
		all[name] = builtin(name, func(t *starlark.Thread, _ string, args arguments) (starlark.Value, error) {
			data, err := textArgument(name, args)
			if err != nil {
				return nil, err
			}
			v, err := f(budgetOf(t), data)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
			return v, budgetOf(t).spend(len(data))
		})
	}
	add("reader", func(_ *budget, data string) (starlark.Value, error) { return &reader{data: []byte(data)}, nil })
	add("hex", func(b *budget, data string) (starlark.Value, error) {
		return starlark.String(hex.EncodeToString([]byte(data))), b.spend(len(data))
	})
	add("inflate", inflate)
	add("protobuf", protobuf)
	add("json", func(b *budget, data string) (starlark.Value, error) { return parseJSON(b, []byte(data)) })
	return all
}

// inflateCost is the effort of setting up a decompressor, in scanned bytes.
const inflateCost = 16 << 10

func inflate(b *budget, data string) (starlark.Value, error) {
	plain, err := framing.Inflate([]byte(data))
	if err != nil {
		return nil, err
	}
	return starlark.String(plain), errors.Join(b.spend(len(plain)), b.scan(inflateCost))
}

func parseJSON(b *budget, data []byte) (starlark.Value, error) {
	v, err := record.ParseJSON(data)
	if err != nil {
		return nil, err
	}
	return fromRecord(b, v)
}

// protobuf returns a dict from each field's number to the list of its values.
func protobuf(b *budget, data string) (starlark.Value, error) {
	message, err := record.ParseProtobuf(data)
	if err != nil {
		return nil, err
	}
	fields, lists := new(starlark.Dict), map[int]*starlark.List{}
	for _, f := range message.Fields {
		number, err := strconv.Atoi(f.Name)
		if err == nil && lists[number] == nil {
			lists[number] = new(starlark.List)
			err = fields.SetKey(starlark.MakeInt(number), lists[number])
		}
		if err != nil {
			return nil, err
		}
		var v starlark.Value = starlark.String(f.Text)
		if f.Kind == record.Int {
			v = starlark.MakeInt64(f.Int)
		}
		if err := lists[number].Append(v); err != nil {
			return nil, err
		}
	}
	return fields, b.spend(dictSize + len(message.Fields)*valueSize)
}

func text(v starlark.Value) (string, bool) {
	if b, ok := v.(starlark.Bytes); ok {
		return string(b), true
	}
	return starlark.AsString(v)
}

func textArgument(name string, args arguments) (string, error) {
	if len(args) == 1 {
		if s, ok := text(args[0]); ok {
			return s, nil
		}
	}
	return "", fmt.Errorf("%s takes one string", name)
}

func fromRecord(b *budget, v record.Value) (starlark.Value, error) {
	switch v.Kind {
	case record.Null:
		return starlark.None, nil
	case record.Bool:
		return starlark.Bool(v.Int == 1), nil
	case record.Int:
		return starlark.MakeInt64(v.Int), nil
	case record.Text:
		return starlark.String(v.Text), nil
	}
	list, dict := new(starlark.List), new(starlark.Dict)
	for _, f := range v.Fields {
		element, err := fromRecord(b, f.Value)
		if err == nil && v.Kind == record.List {
			err = list.Append(element)
		} else if err == nil {
			err = dict.SetKey(starlark.String(f.Name), element)
		}
		if err != nil {
			return nil, err
		}
	}
	if v.Kind == record.List {
		return list, b.made(list)
	}
	return dict, b.made(dict)
}

// conversion counts the values and the text in a result of decode. Its parts may be shared, but each use is read later.
type conversion struct{ values, bytes int }

func (c *conversion) toRecord(v starlark.Value, depth int) (record.Value, error) {
	s, isText := text(v)
	c.values, c.bytes = c.values+1, c.bytes+len(s)
	switch {
	case depth > record.MaxDepth || c.values > record.MaxValues:
		return record.Value{}, record.ErrTooComplex
	case c.bytes > maxAllocated:
		return record.Value{}, errMemory
	case isText:
		return record.String(s), nil
	}
	switch v := v.(type) {
	case starlark.NoneType:
		return record.Value{}, nil
	case starlark.Bool:
		return record.Boolean(bool(v)), nil
	case starlark.Int:
		if n, ok := v.Int64(); ok {
			return record.Integer(n), nil
		} else if n, ok := v.Uint64(); ok {
			return record.Integer(int64(n)), nil
		}
		return record.Value{}, fmt.Errorf("a record cannot hold %v, which has more than 64 bits", v)
	case *starlark.Dict:
		return c.dictToRecord(v, depth)
	case starlark.Indexable:
		list := record.Value{Kind: record.List, Fields: make([]record.Field, 0, min(v.Len(), 64))}
		for i := range v.Len() {
			value, err := c.toRecord(v.Index(i), depth+1)
			if err != nil {
				return value, err
			}
			list.Fields = append(list.Fields, record.Field{Value: value})
		}
		return list, nil
	}
	return record.Value{}, fmt.Errorf("a record cannot hold a value of type %s", v.Type())
}

func (c *conversion) dictToRecord(dict *starlark.Dict, depth int) (record.Value, error) {
	object := record.Value{Kind: record.Object, Fields: make([]record.Field, 0, dict.Len())}
	for _, item := range dict.Items() { // an iterator function would allocate more
		name, ok := text(item[0])
		if !ok {
			name = item[0].String()
		}
		c.bytes += len(name)
		value, err := c.toRecord(item[1], depth+1)
		if err != nil {
			return value, err
		}
		object.Fields = append(object.Fields, record.Field{Name: name, Value: value})
	}
	return object, nil
}
