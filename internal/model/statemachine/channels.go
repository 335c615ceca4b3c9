package statemachine

import (
	"context"
	"reflect"
	// determinism: only a type is used
	"sync"
)

// ChannelField returns the path of a field by which a machine's type refers to a channel, a timer or a context, or "".
// It reads no values, which the machine's goroutines may be changing, and so cannot see behind an interface.
func ChannelField(machine any) string {
	if machine == nil {
		return ""
	}
	t := reflect.TypeOf(machine)
	path, found := pathToChannel(t, map[reflect.Type]bool{})
	switch {
	case !found:
		return ""
	case path == "":
		return t.String()
	}
	return path[1:]
}

func pathToChannel(t reflect.Type, seen map[reflect.Type]bool) (path string, found bool) {
	if seen[t] {
		return "", false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Chan:
		return "", true
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return pathToChannel(t.Elem(), seen)
	case reflect.Struct:
		for field := range t.Fields() {
			if rest, found := pathToChannel(field.Type, seen); found {
				return "." + field.Name + rest, true
			}
		}
		return "", false
	default:
		return "", t == reflect.TypeFor[context.Context]() || t == reflect.TypeFor[context.CancelFunc]()
	}
}

// SharedWaitGroup returns the name of a field in which two machines point to the same [sync.WaitGroup], or "".
func SharedWaitGroup(one, other any) string {
	a, b := reflect.Indirect(reflect.ValueOf(one)), reflect.Indirect(reflect.ValueOf(other))
	if a.Kind() != reflect.Struct || b.Kind() != reflect.Struct || a.Type() != b.Type() {
		return ""
	}
	for _, field := range reflect.VisibleFields(a.Type()) {
		if field.Type != reflect.TypeFor[*sync.WaitGroup]() {
			continue
		}
		x, errA := a.FieldByIndexErr(field.Index)
		y, errB := b.FieldByIndexErr(field.Index)
		if errA == nil && errB == nil && !x.IsNil() && x.Equal(y) {
			return field.Name
		}
	}
	return ""
}
