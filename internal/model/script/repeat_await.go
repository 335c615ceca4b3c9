package script

import (
	"fmt"
	"reflect"
)

// An await completes once, so each round of a repeat has its own, named NAME-round-N. The last round keeps the name as
// it was written, so entries and expectations outside the repeat refer to that round. An unrolled timeline is then an
// ordinary one, which can be formatted and read again.

const roundInfix = "-round-"

func isAwait(e placed) bool { return e.awaitName != "" }

// roundNames maps the names of a group's awaits to those in round k, whose entries are given.
func (r *reader) roundNames(g *group, round []placed, k int) (names map[string]string, ok bool) {
	names = map[string]string{}
	for _, e := range round {
		a, is := e.Action.(Await)
		if !is {
			continue
		}
		if k == g.rounds-1 && a.Name == e.awaitName {
			names[a.Name] = a.Name
			continue
		}
		name, written := fmt.Sprint(e.awaitName, roundInfix, e.Round+1), r.awaits.defined[e.awaitName]
		if other, taken := r.awaits.defined[name]; taken && other != written {
			r.at(written, "round %d of this await is named %s, like the await in line %d; choose another name",
				e.Round+1, name, other.Line)
			return nil, false
		}
		if len(name) > mostName {
			r.at(written, "round %d of this await is named %s, which exceeds %d characters; choose a shorter name",
				e.Round+1, name, mostName)
			return nil, false
		}
		names[a.Name], r.awaits.defined[name] = name, written
	}
	return names, true
}

// renameAwaits replaces the names of some awaits throughout an entry. It modifies nothing that the entry shares.
func (e *Entry) renameAwaits(names map[string]string) {
	if len(names) == 0 {
		return
	}
	rename := func(name *string) {
		if to, ok := names[*name]; ok {
			*name = to
		}
	}
	rename(&e.Trigger.After)
	rename(&e.Trigger.Until)
	if a, is := e.Action.(Await); is {
		rename(&a.Name)
		e.Action = a
	}
	editSelectors(reflect.ValueOf(e).Elem(), func(s *Selector) {
		if s.Kind == SelAwaited {
			rename(&s.Name)
		}
	})
}

// editSelectors calls edit with every selector in a settable value, and so covers every action. It replaces whatever
// the value refers to by a copy first.
func editSelectors(v reflect.Value, edit func(*Selector)) {
	switch v.Kind() {
	case reflect.Struct:
		if s, is := v.Addr().Interface().(*Selector); is {
			edit(s)
		}
		for i := range v.NumField() {
			if field := v.Field(i); field.CanSet() {
				editSelectors(field, edit)
			}
		}
	case reflect.Slice:
		if v.Len() > 0 {
			v.Set(reflect.AppendSlice(reflect.Zero(v.Type()), v))
		}
		for i := range v.Len() {
			editSelectors(v.Index(i), edit)
		}
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			return
		}
		copied := reflect.New(v.Elem().Type())
		copied.Elem().Set(v.Elem())
		editSelectors(copied.Elem(), edit)
		if v.Kind() == reflect.Interface {
			copied = copied.Elem()
		}
		v.Set(copied)
	}
}
