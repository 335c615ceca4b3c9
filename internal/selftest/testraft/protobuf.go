package main

import (
	"encoding/binary"
	"errors"
	"maps"
	"reflect"
	"slices"
)

// This file encodes the messages as testdata/peers.proto describes them. A field's number is its place in its struct.

// protobufType is the content type of the requests, or "" if they are JSON.
var protobufType string

// The wire types of protobuf that the messages need.
const varintType, bytesType = 0, 2

var errMalformed = errors.New("malformed protobuf")

type mapEntry struct{ Key, Value string }

func appendMessage(b []byte, message reflect.Value) []byte {
	for i := range message.NumField() {
		if field := message.Field(i); message.Type().Field(i).IsExported() && !field.IsZero() {
			b = appendField(b, uint64(i+1), field)
		}
	}
	return b
}

func appendField(b []byte, number uint64, v reflect.Value) []byte {
	var data []byte
	switch v.Kind() {
	case reflect.Bool: // false is omitted
		return append(binary.AppendUvarint(b, number<<3|varintType), 1)
	case reflect.Int:
		return binary.AppendUvarint(binary.AppendUvarint(b, number<<3|varintType), uint64(v.Int()))
	case reflect.Slice:
		for i := range v.Len() {
			b = appendField(b, number, v.Index(i))
		}
		return b
	case reflect.Map:
		values := v.Interface().(map[string]string)
		for _, key := range slices.Sorted(maps.Keys(values)) {
			b = appendField(b, number, reflect.ValueOf(mapEntry{key, values[key]}))
		}
		return b
	case reflect.String:
		data = []byte(v.String())
	default:
		data = appendMessage(nil, v)
	}
	b = binary.AppendUvarint(b, number<<3|bytesType)
	return append(binary.AppendUvarint(b, uint64(len(data))), data...)
}

func parseMessage(b []byte, message reflect.Value) error {
	for len(b) > 0 {
		tag, n := binary.Uvarint(b)
		value, m := binary.Uvarint(b[max(n, 0):])
		if n <= 0 || m <= 0 || tag>>3 == 0 || tag>>3 > uint64(message.NumField()) {
			return errMalformed
		}
		b = b[n+m:]
		var data []byte
		if tag&7 == bytesType {
			if value > uint64(len(b)) {
				return errMalformed
			}
			data, b = b[:value], b[value:]
		}
		if err := parseField(message.Field(int(tag>>3)-1), value, data); err != nil {
			return err
		}
	}
	return nil
}

func parseField(v reflect.Value, number uint64, data []byte) error {
	if !v.CanSet() {
		return errMalformed
	}
	switch v.Kind() {
	case reflect.Bool:
		v.SetBool(number != 0)
	case reflect.Int:
		v.SetInt(int64(number))
	case reflect.String:
		v.SetString(string(data))
	case reflect.Slice:
		v.Set(reflect.Append(v, reflect.Zero(v.Type().Elem())))
		return parseField(v.Index(v.Len()-1), number, data)
	case reflect.Map:
		var e mapEntry
		if err := parseMessage(data, reflect.ValueOf(&e).Elem()); err != nil {
			return err
		}
		if v.IsNil() {
			v.Set(reflect.MakeMap(v.Type()))
		}
		v.SetMapIndex(reflect.ValueOf(e.Key), reflect.ValueOf(e.Value))
	default:
		return parseMessage(data, v)
	}
	return nil
}
