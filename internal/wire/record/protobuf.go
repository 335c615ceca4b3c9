package record

import (
	"encoding/binary"
	"errors"
	"strconv"
)

// ErrProtobuf is the error for bytes that are not a protobuf message.
var ErrProtobuf = errors.New("the bytes are not a protobuf message")

// ParseProtobuf decodes one level of a protobuf message without its schema. Each field is named by its number, and a
// repeated field occurs repeatedly. Numbers of any width are [Int]; strings, nested messages and packed lists are
// [Text] that shares the memory of data.
func ParseProtobuf(data string) (Value, error) {
	const varint, fixed64, delimited, fixed32, maxField = 0, 1, 2, 5, 1<<29 - 1
	object := Value{Kind: Object}
	for data != "" {
		tag, size := Uvarint(data)
		if size <= 0 || tag>>3 == 0 || tag>>3 > maxField {
			return Value{}, ErrProtobuf
		}
		data = data[size:]
		var value Value
		switch n, size := Uvarint(data); {
		case tag&7 == varint && size > 0:
			value, data = Integer(int64(n)), data[size:]
		case tag&7 == delimited && size > 0 && n <= uint64(len(data)-size):
			value, data = String(data[size:size+int(n)]), data[size+int(n):]
		case tag&7 == fixed64 && len(data) >= 8:
			value, data = Integer(int64(LittleEndian(data[:8]))), data[8:]
		case tag&7 == fixed32 && len(data) >= 4:
			value, data = Integer(int64(LittleEndian(data[:4]))), data[4:]
		default:
			return Value{}, ErrProtobuf
		}
		if len(object.Fields) == MaxValues {
			return Value{}, ErrTooComplex
		}
		object.Fields = append(object.Fields, Field{strconv.Itoa(int(tag >> 3)), value})
	}
	return object, nil
}

// Uvarint is [binary.Uvarint] for a string.
func Uvarint(data string) (value uint64, size int) {
	return binary.Uvarint([]byte(data[:min(len(data), binary.MaxVarintLen64+1)]))
}

// LittleEndian decodes an unsigned integer of at most 8 bytes.
func LittleEndian(data string) uint64 {
	var n uint64
	for i := range len(data) {
		n |= uint64(data[i]) << (8 * i)
	}
	return n
}
