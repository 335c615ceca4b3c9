package fsm

import (
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// describe returns a response as text that is equal on all correct replicas.
func describe(response any) string {
	if data, ok := response.([]byte); ok {
		return string(data)
	}
	value := plain(reflect.ValueOf(&response).Elem(), map[any]bool{})
	if text, ok := value.(string); ok {
		return text
	}
	data, err := json.Marshal(value)
	if err != nil {
		return fmt.Sprintf("%T: %v", response, err)
	}
	return string(data)
}

// plain prepares a value for JSON. A response never leaves its process, so it often holds errors or has only unexported
// fields, which JSON would reduce to {}. path holds the pointers that lead to the value.
func plain(v reflect.Value, path map[any]bool) any {
	if (v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface) && v.IsNil() {
		return nil
	}
	if v.Kind() == reflect.Interface {
		return plain(v.Elem(), path)
	}
	switch value := v.Interface().(type) {
	case error:
		return "error: " + value.Error()
	case json.Marshaler, encoding.TextMarshaler:
		return value
	case []byte:
		return append([]byte{}, value...) // Restore need not keep nil apart from empty
	}
	switch v.Kind() {
	case reflect.Pointer:
		if path[v.Interface()] {
			return nil
		}
		path[v.Interface()] = true
		defer delete(path, v.Interface())
		return plain(v.Elem(), path)
	case reflect.Struct:
		return plainFields(v, path)
	case reflect.Slice, reflect.Array:
		items := make([]any, v.Len())
		for i := range items {
			items[i] = plain(v.Index(i), path)
		}
		return items
	case reflect.Map:
		entries := map[string]any{}
		for key, value := range v.Seq2() {
			entries[describe(key.Interface())] = plain(value, path)
		}
		return entries
	case reflect.Chan, reflect.Func:
		return nil
	}
	return v.Interface()
}

// plainFields leaves out unexported fields beside exported ones, which tend to be caches and locks, as in protobuf.
func plainFields(v reflect.Value, path map[any]bool) map[string]any {
	hasExported := slices.ContainsFunc(slices.Collect(v.Type().Fields()), reflect.StructField.IsExported)
	addressable := reflect.New(v.Type()).Elem()
	addressable.Set(v)
	fields := map[string]any{}
	for field, value := range addressable.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "-" || field.Tag.Get("protogen") != "" { // the latter marks the internal state of a message
			continue
		}
		if field.IsExported() || field.Anonymous || !hasExported {
			readable := reflect.NewAt(field.Type, value.Addr().UnsafePointer()).Elem()
			fields[cmp.Or(name, field.Name)] = plain(readable, path)
		}
	}
	return fields
}
