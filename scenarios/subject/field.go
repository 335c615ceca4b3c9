package subject

import (
	"fmt"
	"reflect"
	"strings"
	"unsafe"
)

// Field returns a pointer to the struct field at a path, following pointers and unexported fields. Adapters use it to
// put a library's private randomness under the seed's control. It panics if the field is missing or has another type.
func Field[T any](of any, path ...string) *T {
	v := reflect.ValueOf(of)
	for _, name := range path {
		v = reflect.Indirect(v)
		if v.Kind() != reflect.Struct || !v.FieldByName(name).IsValid() {
			panic(fmt.Sprintf("subject.Field: %T has no field %s", of, strings.Join(path, ".")))
		}
		v = v.FieldByName(name)
	}
	if !v.CanAddr() || v.Type() != reflect.TypeFor[T]() {
		panic(fmt.Sprintf("subject.Field: %s of %T is a %s; want a %s reachable through a pointer", strings.Join(path,
			"."), of, v.Type(), reflect.TypeFor[T]()))
	}
	// determinism: the address leads to the field, and decides nothing
	return (*T)(unsafe.Pointer(v.UnsafeAddr()))
}
