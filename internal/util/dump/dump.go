// Package dump formats Go values with all their fields. Unlike %+v, it follows pointers, prints no addresses, and
// ignores the String methods of structs, which may omit fields.
package dump

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"
)

// maxBytes bounds the part of a string or byte slice that is shown.
const maxBytes = 256

// maxValues bounds the output for a value that points into a large structure.
const maxValues = 20_000

// printer counts the values that it has formatted.
type printer struct{ values int }

// Value formats a value on one line.
func Value(v any) string { return new(printer).format(reflect.ValueOf(v), nil) }

// format prints "…" for a reference to one of the enclosing values.
func (p *printer) format(v reflect.Value, enclosing []reflect.Value) string {
	p.values++
	if p.values > maxValues {
		return "…"
	}
	if kind := v.Kind(); kind == reflect.Pointer || kind == reflect.Map || kind == reflect.Slice {
		same := func(outer reflect.Value) bool { return outer.Type() == v.Type() && outer.Pointer() == v.Pointer() }
		if slices.ContainsFunc(enclosing, same) {
			return "…"
		}
		enclosing = append(enclosing, v)
	}
	var parts []string
	switch v.Kind() {
	case reflect.Invalid:
		return "nil"
	case reflect.Pointer, reflect.Interface:
		return p.format(v.Elem(), enclosing)
	case reflect.Func, reflect.Chan, reflect.UnsafePointer:
		return v.Kind().String()
	case reflect.String:
		return quote(v.String())
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice && v.Type().Elem() == reflect.TypeFor[byte]() {
			return quote(string(v.Bytes()))
		}
		for i := range v.Len() {
			parts = append(parts, p.format(v.Index(i), enclosing))
		}
		return "[" + strings.Join(parts, " ") + "]"
	case reflect.Map:
		// determinism: the formatted entries are sorted, and no run reads them
		for _, key := range v.MapKeys() {
			parts = append(parts, p.format(key, enclosing)+":"+p.format(v.MapIndex(key), enclosing))
		}
		slices.Sort(parts)
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() && v.CanInterface() {
			return fmt.Sprint(v)
		}
		_, generated := reflect.PointerTo(v.Type()).MethodByName("ProtoReflect")
		for field, value := range v.Fields() {
			if !generated || !slices.Contains([]string{"state", "sizeCache", "unknownFields"}, field.Name) {
				parts = append(parts, field.Name+":"+p.format(value, enclosing))
			}
		}
	default:
		return fmt.Sprint(v)
	}
	return "{" + strings.Join(parts, " ") + "}"
}

func quote(text string) string {
	if len(text) > maxBytes {
		return fmt.Sprintf("%q…(%d bytes)", text[:maxBytes], len(text))
	}
	return fmt.Sprintf("%q", text)
}
