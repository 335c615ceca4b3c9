package statemachine

import (
	"encoding/json"
	"fmt"
	// determinism: the hash only chooses a slot of a cache
	"hash/maphash"
	"reflect"
	"strings"
	// determinism: a cached value equals the decoded one
	"sync/atomic"
)

// Codec converts the commands or the results of an application. The zero value is ready. A Codec is safe for
// concurrent use.
type Codec[T any] struct {
	// recent caches decoded values by the hash of their text, because every replica and trial decodes each command.
	// It is empty unless a copy of a T is as good as decoding it again.
	recent []atomic.Pointer[decoded[T]]
}

type decoded[T any] struct {
	text  string
	value T
}

// The cache holds the commands of a long run, in at most a few MiB.
const cacheSlots, longestCached = 1 << 14, 256

// NewCodec returns a codec that decodes a repeated text only once, if T allows that.
func NewCodec[T any]() (c Codec[T]) {
	t := reflect.TypeFor[T]()
	if t != reflect.TypeFor[string]() && copyable(t) { // a string needs no decoding
		c.recent = make([]atomic.Pointer[decoded[T]], cacheSlots)
	}
	return c
}

// copyable reports whether copies of a type share no memory that Apply could modify, and whether decoding it runs none
// of the user's code, which might give each replica another value.
func copyable(t reflect.Type) bool {
	for method := range reflect.PointerTo(t).Methods() {
		if strings.HasPrefix(method.Name, "Unmarshal") {
			return false
		}
	}
	switch t.Kind() {
	case reflect.Struct:
		for field := range t.Fields() {
			if !copyable(field.Type) {
				return false
			}
		}
		return true
	case reflect.Array:
		return copyable(t.Elem())
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface:
		return false
	}
	return true
}

// Encode encodes a command or a result: a string or []byte as it is, and any other type as JSON. It fails if the value
// would not survive, because the replicas or the model would then see another value than the user's code produced.
func (c Codec[T]) Encode(v T) (string, error) {
	switch raw := any(&v).(type) {
	case *string:
		return *raw, nil
	case *[]byte:
		return string(*raw), nil
	}
	data, err := json.Marshal(&v)
	if err != nil {
		return "", fmt.Errorf("%T cannot be encoded as JSON: %w", v, err)
	}
	text := string(data)
	back, err := c.Decode(text)
	if err != nil || !sameValue(reflect.ValueOf(&v), reflect.ValueOf(&back)) {
		return "", fmt.Errorf("the %T %+v does not survive its JSON encoding %s; export its fields and avoid "+
			"interfaces such as error, or use string or []byte with an encoding of your own", v, v, data)
	}
	return text, nil
}

// Decode reverses [Codec.Encode].
func (c Codec[T]) Decode(text string) (T, error) {
	if len(c.recent) == 0 || len(text) > longestCached {
		return decode[T](text)
	}
	slot := &c.recent[maphash.String(cacheSeed, text)%cacheSlots]
	if d := slot.Load(); d != nil && d.text == text {
		return d.value, nil
	}
	v, err := decode[T](text)
	if err == nil {
		slot.Store(&decoded[T]{text, v})
	}
	return v, err
}

var cacheSeed = maphash.MakeSeed()

func decode[T any](text string) (v T, err error) {
	switch raw := any(&v).(type) {
	case *string:
		*raw = text
	case *[]byte:
		*raw = []byte(text)
	default:
		err = json.Unmarshal([]byte(text), &v)
	}
	return v, err
}

// sameValue is [reflect.DeepEqual], except that a nil slice or map equals an empty one, which omitempty does not keep
// apart, and that a type with an encoding of its own, such as [time.Time], is trusted.
func sameValue(a, b reflect.Value) bool {
	if !a.IsValid() || !b.IsValid() || a.Type() != b.Type() {
		return !a.IsValid() && !b.IsValid()
	}
	if a.Kind() == reflect.Pointer || a.Kind() == reflect.Interface {
		return sameValue(a.Elem(), b.Elem())
	}
	if reflect.PointerTo(a.Type()).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return true
	}
	switch a.Kind() {
	case reflect.Struct:
		for i := range a.NumField() {
			if !sameValue(a.Field(i), b.Field(i)) {
				return false
			}
		}
		return true
	case reflect.Slice, reflect.Array:
		for i := range min(a.Len(), b.Len()) {
			if !sameValue(a.Index(i), b.Index(i)) {
				return false
			}
		}
		return a.Len() == b.Len()
	case reflect.Map:
		// determinism: every entry must match, in any order
		for _, key := range a.MapKeys() {
			if !sameValue(a.MapIndex(key), b.MapIndex(key)) {
				return false
			}
		}
		return a.Len() == b.Len()
	case reflect.Func:
		return a.IsNil() && b.IsNil()
	}
	return a.Equal(b)
}

// Equivalent reports whether two results or snapshots are equal, or are JSON that differs only in having null for an
// empty array or object. A correct Restore need not keep a nil slice apart from an empty one.
func Equivalent(a, b string) bool {
	if a == b {
		return true
	}
	if !json.Valid([]byte(a)) || !json.Valid([]byte(b)) {
		return false
	}
	empty := func(text string) int {
		for _, token := range []string{"null", "[]", "{}"} {
			if strings.HasPrefix(text, token) {
				return len(token)
			}
		}
		return 0
	}
	for quoted := false; a != "" && b != ""; {
		if i, j := empty(a), empty(b); !quoted && i > 0 && j > 0 && (i != j || a[0] == b[0]) {
			a, b = a[i:], b[j:]
			continue
		}
		n := 1
		if a[0] == '\\' {
			n = 2
		}
		if !strings.HasPrefix(b, a[:n]) {
			return false
		}
		quoted = quoted != (a[0] == '"')
		a, b = a[n:], b[n:]
	}
	return a == b
}

// Describe formats a command and its result, for a model without DescribeOperation.
func Describe(input, output any) string { return describe(input) + " -> " + describe(output) }

func describe(v any) string {
	if raw, ok := v.([]byte); ok {
		return fmt.Sprintf("%q", raw)
	}
	data, err := json.Marshal(v) // unlike %v, it prints no addresses
	if err != nil {
		return fmt.Sprintf("%+v", v)
	}
	return string(data)
}
