package formats

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// checkFields inspects one valid JSON value for what encoding/json passes over. It rejects a field that an object has
// twice. It calls other for each field whose name is not known and whose value is not zero, and does not look inside
// such a field. Names are compared without case, as the decoder does.
func checkFields(text []byte, known []string, other func(name string)) error {
	// seen holds the names in each open object, with a nil before those of every object.
	var seen [][]byte
	depth, skipBelow := 0, 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '{':
			seen, depth = append(seen, nil), depth+1
		case '}':
			seen, depth = seen[:objectStart(seen)], depth-1
		case '"':
			name := text[i+1 : stringEnd(text, i)]
			i += len(name) + 1
			value, isField := bytes.CutPrefix(bytes.TrimLeft(text[i+1:], " \t\r\n"), []byte(":"))
			if !isField || skipBelow > 0 && depth > skipBelow {
				continue
			}
			if slices.ContainsFunc(seen[objectStart(seen)+1:], func(n []byte) bool { return bytes.EqualFold(n, name) }) {
				return fmt.Errorf("field %q is given twice", name)
			}
			seen, skipBelow = append(seen, name), 0
			if slices.ContainsFunc(known, func(k string) bool { return strings.EqualFold(k, string(name)) }) {
				continue
			}
			skipBelow = depth
			if !startsWithZero(value) {
				other(string(name))
			}
		}
	}
	return nil
}

func objectStart(seen [][]byte) int {
	i := len(seen) - 1
	for seen[i] != nil {
		i--
	}
	return i
}

// stringEnd returns the index of the quote that closes the string at start.
func stringEnd(text []byte, start int) int {
	i := start + 1
	for ; text[i] != '"'; i++ {
		if text[i] == '\\' {
			i++
		}
	}
	return i
}

// startsWithZero reports whether JSON text starts with the value that Go writes for an unset field.
func startsWithZero(text []byte) bool {
	text = bytes.TrimLeft(text, " \t\r\n")
	return !bytes.HasPrefix(text, []byte("0.")) && slices.ContainsFunc(
		[]string{"null", "false", "0", `""`, "[]", "{}"},
		func(zero string) bool { return bytes.HasPrefix(text, []byte(zero)) })
}

// fieldNames returns the names of the exported fields of a type, at any depth. The type must not be recursive.
func fieldNames(t reflect.Type) (names []string) {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice:
		return fieldNames(t.Elem())
	case reflect.Struct:
		for _, f := range reflect.VisibleFields(t) {
			if f.IsExported() {
				names = append(append(names, f.Name), fieldNames(f.Type)...)
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}
