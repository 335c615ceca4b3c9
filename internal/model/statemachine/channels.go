package statemachine

import (
	"context"
	"reflect"
)

// HasChannels reports whether the type of a machine refers to a channel, a timer or a context. It reads no values,
// which the machine's goroutines may be changing, and so cannot see behind an interface.
func HasChannels(machine any) bool {
	return machine != nil && refersToChannel(reflect.TypeOf(machine), map[reflect.Type]bool{})
}

func refersToChannel(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Chan:
		return true
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return refersToChannel(t.Elem(), seen)
	case reflect.Struct:
		for field := range t.Fields() {
			if refersToChannel(field.Type, seen) {
				return true
			}
		}
		return false
	default:
		return t == reflect.TypeFor[context.Context]() || t == reflect.TypeFor[context.CancelFunc]()
	}
}
