package serverclient

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strconv"
	"strings"
)

// This file encodes JSON values as gob, as "Encoding Details" in encoding/gob specifies. That package numbers types in
// the order in which the process first meets them, so its bytes would depend on other simulations.

// The predefined type IDs, and the fields of gob's wireType.
const (
	gobBool, gobInt, gobUint, gobBytes, gobString, gobInterface = 1, 2, 3, 5, 6, 8
	firstGobType                                                = 65
	gobSliceType, gobStructType                                 = 2, 3
)

// gobStream is the sending side of a connection. A receiver matches structs by the names of their fields.
type gobStream struct {
	bytes []byte
	// types holds the IDs by the encoded definition.
	types map[string]int64
}

func appendUint(b []byte, n uint64) []byte {
	if n < 0x80 {
		return append(b, byte(n))
	}
	size := (bits.Len64(n) + 7) / 8
	return append(append(b, byte(-size)), binary.BigEndian.AppendUint64(nil, n)[8-size:]...)
}

func appendInt(b []byte, n int64) []byte { return appendUint(b, uint64(n<<1^n>>63)) }

func appendText(b []byte, text string) []byte {
	return append(appendUint(b, uint64(len(text))), text...)
}

// send adds a decoded JSON value to the stream, after the definitions of its types.
func (s *gobStream) send(value any) error {
	id, data, err := s.encode(value, "")
	if err != nil {
		return err
	}
	message := appendInt(nil, id)
	if _, isStruct := value.(object); !isStruct {
		message = append(message, 0)
	}
	s.bytes = appendText(s.bytes, string(append(message, data...)))
	return nil
}

// define returns the ID of a type. details encodes its second field: a slice's element, or a struct's fields.
func (s *gobStream) define(kind byte, details []byte) int64 {
	key := string(append([]byte{kind}, details...))
	if id, known := s.types[key]; known {
		return id
	}
	if s.types == nil {
		s.types = map[string]int64{}
	}
	id := int64(firstGobType + len(s.types))
	s.types[key] = id
	const commonType, itsID = 1, 2
	message := appendInt(append(appendInt(nil, -id), kind, commonType, itsID), id)
	s.bytes = appendText(s.bytes, string(slices.Concat(message, []byte{0, 1}, details, []byte{0, 0})))
	return id
}

// encode returns the type and the encoding of a value. suffix is the type that the name of its field gives, or "".
func (s *gobStream) encode(value any, suffix string) (id int64, data []byte, err error) {
	text := fmt.Sprint(value)
	switch value := value.(type) {
	case object:
		if suffix == "" {
			return s.encodeStruct(value)
		}
	case []any:
		return s.encodeSlice(value, suffix)
	case bool:
		if suffix == "" {
			return gobBool, map[bool][]byte{false: {0}, true: {1}}[value], nil
		}
	case json.Number:
		if suffix == "" {
			suffix = "int"
		}
		return encodeScalar(text, suffix)
	case string:
		return encodeScalar(text, suffix)
	}
	return 0, nil, fmt.Errorf("%.40s cannot be sent as a gob %s", text, strings.TrimSpace(suffix+" value"))
}

func encodeScalar(text, suffix string) (id int64, data []byte, err error) {
	switch suffix {
	case "":
		return gobString, appendText(nil, text), nil
	case "bytes":
		return gobBytes, appendText(nil, text), nil
	case "any":
		concrete := appendInt(appendText(nil, "string"), gobString)
		return gobInterface, appendText(concrete, string(appendText([]byte{0}, text))), nil
	case "int":
		n, err := strconv.ParseInt(text, 10, 64)
		return gobInt, appendInt(nil, n), err
	case "uint":
		n, err := strconv.ParseUint(text, 10, 64)
		return gobUint, appendUint(nil, n), err
	}
	return 0, nil, fmt.Errorf("unknown type .%s; use .int, .uint, .bytes or .any", suffix)
}

func (s *gobStream) encodeStruct(fields object) (id int64, data []byte, err error) {
	definition := appendUint(nil, uint64(len(fields)))
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		name, suffix, _ := strings.Cut(key, ".")
		id, value, err := s.encode(fields[key], suffix)
		if err != nil {
			return 0, nil, fmt.Errorf("%s: %w", name, err)
		}
		// Each 1 advances to the next field.
		definition = append(appendInt(append(appendText(append(definition, 1), name), 1), id), 0)
		data = append(append(data, 1), value...)
	}
	return s.define(gobStructType, definition), append(data, 0), nil
}

func (s *gobStream) encodeSlice(elements []any, suffix string) (id int64, data []byte, err error) {
	data = appendUint(nil, uint64(len(elements)))
	for i, element := range elements {
		own, value, err := s.encode(element, suffix)
		if err != nil {
			return 0, nil, err
		}
		if i > 0 && own != id {
			return 0, nil, fmt.Errorf("the elements of %.40v differ in type", elements)
		}
		id, data = own, append(data, value...)
	}
	if id == 0 {
		return 0, nil, errors.New("an empty list has no type; leave the field out")
	}
	return s.define(gobSliceType, appendInt(nil, id)), data, nil
}
