// This file calls the methods whose signatures students change, together with their copy of the tester.

package main

import (
	"encoding/gob"
	"reflect"
	"strings"
)

// callMethod converts the arguments to the types of a method's parameters, and returns its results.
func callMethod(r raft, name string, args ...reflect.Value) []reflect.Value {
	method := reflect.ValueOf(r).MethodByName(name)
	if !method.IsValid() {
		unsupported("the tester calls %s, but %T has no such method", name, r)
	}
	t := method.Type()
	fits := t.NumIn() == len(args) || t.IsVariadic() && t.NumIn() == len(args)+1
	for i := range args {
		fits = fits && args[i].IsValid() && args[i].CanConvert(t.In(i))
		if fits {
			args[i] = args[i].Convert(t.In(i))
		}
	}
	if !fits {
		unsupported("raftsim cannot call %s, which is a %v; give it the course's signature", name, t)
	}
	return method.Call(args)
}

func callStart(r raft, command any) (index, term int, leads bool) {
	if usual, ok := r.(interface{ Start(any) (int, int, bool) }); ok {
		return usual.Start(command)
	}
	t, number := reflect.ValueOf(r).MethodByName("Start").Type(), reflect.TypeFor[int]()
	if t.NumOut() != 3 || !t.Out(0).ConvertibleTo(number) || !t.Out(1).ConvertibleTo(number) ||
		t.Out(2).Kind() != reflect.Bool {
		unsupported("raftsim cannot call Start, which is a %v; let it return the index, the term and a bool", t)
	}
	results := callMethod(r, "Start", wrapCommand(command, t.In(0)))
	return int(results[0].Convert(number).Int()), int(results[1].Convert(number).Int()), results[2].Bool()
}

// wrapCommand returns a value of the solution's own type that carries a command.
func wrapCommand(command any, t reflect.Type) reflect.Value {
	wrapped := reflect.New(t).Elem()
	if t.Kind() == reflect.Pointer {
		wrapped.Set(reflect.New(t.Elem()))
	}
	place := payload(wrapped)
	if !place.IsValid() {
		unsupported("Start takes a %v, which has no room for raftsim's commands; let it take an interface{}", t)
	}
	place.Set(reflect.ValueOf(command).Convert(place.Type()))
	return wrapped
}

// wrapsCommands is set before Make runs, if Start takes a type of the solution's own.
var wrapsCommands bool

// registerCommands lets the solution keep its own type in an interface, as its tester or service would.
func registerCommands(raftType reflect.Type) {
	start, found := raftType.MethodByName("Start")
	if !found || start.Type.NumIn() == 0 || start.Type.IsVariadic() {
		return
	}
	if t := start.Type.In(start.Type.NumIn() - 1); t.Kind() != reflect.Interface && t != raftType {
		wrapsCommands = true
		gob.Register(reflect.Zero(t).Interface())
	}
}

// unwrapCommand undoes wrapCommand. It returns nil for a value that cannot carry a command.
func unwrapCommand(command any) any {
	if !wrapsCommands { // the course's tests do not accept a log entry, for example, in place of its command
		return command
	}
	switch place := payload(reflect.ValueOf(command)); {
	case !place.IsValid():
		return nil
	case place.Kind() == reflect.Interface:
		return place.Interface()
	case intCommands:
		return int(place.Int())
	default:
		return place.Convert(reflect.TypeFor[string]()).String()
	}
}

// payload returns the part of a value that can hold a command, or the zero Value. In a struct, that is the last such
// field, because a type or a key that the Raft may look at usually comes first.
func payload(v reflect.Value) (place reflect.Value) {
	v = reflect.Indirect(v)
	switch kind := v.Kind(); {
	case kind == reflect.Interface && v.Type().NumMethod() == 0,
		intCommands && (kind == reflect.Int || kind == reflect.Int64),
		!intCommands && (kind == reflect.String || kind == reflect.Slice && v.Type().Elem() == reflect.TypeFor[byte]()):
		return v
	case kind == reflect.Struct:
		for i := v.NumField() - 1; i >= 0 && !place.IsValid(); i-- {
			if v.Type().Field(i).IsExported() && v.Field(i).Kind() != reflect.Pointer {
				place = payload(v.Field(i))
			}
		}
	}
	return place
}

// offerSnapshot passes an ApplyMsg to CondInstallSnapshot, and reports whether that accepts it.
func offerSnapshot(r raft, m reflect.Value) bool {
	var args []reflect.Value
	for _, name := range strings.Fields(offeredFields) {
		args = append(args, m.FieldByName(name))
	}
	results := callMethod(r, "CondInstallSnapshot", args...)
	return len(results) == 0 || results[0].Bool()
}
