// Package deepcopy copies messages of any type so that, as on a real network, sender and receiver share no memory.
package deepcopy

import (
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// Copier makes deep copies. The zero value is ready to use. It is not safe for concurrent use.
type Copier struct {
	plans map[reflect.Type]*plan
	// path holds the pointers that are being copied, so that cycles terminate.
	path []visit
}

type visit struct{ original, copied reflect.Value }

// plan caches which parts of a type refer to other memory.
type plan struct {
	// flat is true if assignment is a sufficient copy.
	flat bool
	// bytes is true for a byte slice.
	bytes bool
	// elem is the plan for the elements of a pointer, slice, array or map.
	elem *plan
	// fields are the fields of a struct that are not flat.
	fields []field
}

type field struct {
	index int
	plan  *plan
}

// Detach replaces everything that *p refers to with a copy, including unexported fields. Strings, functions, channels,
// map keys and errors stay shared, as do the internals of time, sync, reflect and protobuf types.
func Detach[T any](c *Copier, p *T) {
	v := reflect.ValueOf(p).Elem()
	c.detach(v, c.planFor(v.Type()))
}

func (c *Copier) planFor(t reflect.Type) *plan {
	if p, ok := c.plans[t]; ok {
		return p
	}
	if c.plans == nil {
		c.plans = map[reflect.Type]*plan{}
	}
	p := &plan{flat: opaque(t)}
	c.plans[t] = p
	if p.flat {
		return p
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Array:
		p.elem = c.planFor(t.Elem())
		p.bytes = t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8
		p.flat = t.Kind() == reflect.Array && p.elem.flat
	case reflect.Struct:
		for i := range t.NumField() {
			if inner := c.planFor(t.Field(i).Type); !inner.flat {
				p.fields = append(p.fields, field{i, inner})
			}
		}
		p.flat = len(p.fields) == 0
	default:
		p.flat = t.Kind() != reflect.Interface
	}
	return p
}

// opaque reports whether values of a type depend on the identity of the memory they point to.
func opaque(t reflect.Type) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch path := t.PkgPath(); path {
	case "time", "sync", "reflect", "unique", "errors":
		return true
	default:
		return t == reflect.TypeFor[error]() || strings.HasPrefix(path, "google.golang.org/protobuf/internal/")
	}
}

// detach requires v to be settable.
func (c *Copier) detach(v reflect.Value, p *plan) {
	if p.flat || isNil(v) {
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(c.pointer(v, p.elem))
	case reflect.Interface:
		v.Set(c.value(v.Elem(), c.planFor(v.Elem().Type())))
	case reflect.Struct:
		for _, f := range p.fields {
			if inner := v.Field(f.index); !isNil(inner) {
				c.detach(settable(inner), f.plan)
			}
		}
	case reflect.Map:
		copied := reflect.MakeMapWithSize(v.Type(), v.Len())
		// determinism: the copy is the same in any order
		for entry := v.MapRange(); entry.Next(); {
			copied.SetMapIndex(entry.Key(), c.value(entry.Value(), p.elem))
		}
		v.Set(copied)
	case reflect.Slice:
		if p.bytes {
			v.SetBytes(slices.Clip(slices.Clone(v.Bytes())))
			return
		}
		copied := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(copied, v)
		v.Set(copied)
		fallthrough
	case reflect.Array:
		for i := 0; !p.elem.flat && i < v.Len(); i++ {
			c.detach(v.Index(i), p.elem)
		}
	}
}

func (c *Copier) value(v reflect.Value, p *plan) reflect.Value {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	c.detach(copied, p)
	return copied
}

func (c *Copier) pointer(v reflect.Value, elem *plan) reflect.Value {
	if elem.flat {
		return copyFlat(v)
	}
	for i := range c.path {
		if original := c.path[i].original; original.Type() == v.Type() && original.Equal(v) {
			return c.path[i].copied
		}
	}
	copied := reflect.New(v.Type().Elem())
	copied.Elem().Set(v.Elem())
	c.path = append(c.path, visit{v, copied})
	c.detach(copied.Elem(), elem)
	c.path = c.path[:len(c.path)-1]
	return copied
}

// copyFlat copies the target of a pointer by assignment.
func copyFlat(v reflect.Value) reflect.Value {
	// Protobuf messages hold most terms, indexes and IDs this way.
	if n, ok := reflect.TypeAssert[*uint64](v); ok {
		copied := *n
		return reflect.ValueOf(&copied)
	}
	copied := reflect.New(v.Type().Elem())
	copied.Elem().Set(v.Elem())
	return copied
}

// isNil requires a value whose plan is not flat.
func isNil(v reflect.Value) bool {
	return v.Kind() != reflect.Struct && v.Kind() != reflect.Array && v.IsNil()
}

// settable gives write access to a field even if it is unexported.
func settable(v reflect.Value) reflect.Value {
	if v.CanSet() {
		return v
	}
	// determinism: the address only locates the field
	return reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem()
}
