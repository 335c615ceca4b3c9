package statemachine

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
)

// Encode encodes a command or a result: a string or []byte as it is, and any other type as JSON. It fails if the value
// would not survive, because the replicas or the model would then see another value than the user's code produced.
func Encode[T any](v T) (string, error) {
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
	decoded, err := Decode[T](string(data))
	if err != nil || !sameValue(reflect.ValueOf(&v), reflect.ValueOf(&decoded)) {
		return "", fmt.Errorf("the %T %+v does not survive its JSON encoding %s; export its fields and avoid "+
			"interfaces such as error, or use string or []byte with an encoding of your own", v, v, data)
	}
	return string(data), nil
}

// Decode reverses [Encode].
func Decode[T any](text string) (v T, err error) {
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
