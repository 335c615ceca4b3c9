// Package deepcopy copies messages of any type so that, as on a real network, sender and receiver share no memory.
package deepcopy

import (
	"reflect"
	"strings"
	"unsafe"
)

// Copier makes deep copies. The zero value is ready to use. It is not safe for concurrent use.
type Copier struct {
	plans map[reflect.Type]*plan
	// path holds the pointers that are being copied, so that cycles terminate.
	path []visit
	// words is unused memory for numbers. Protobuf messages hold each term, index and ID behind a pointer.
	words []uint64
	// last is the plan of the previous call. A copier usually sees only one type.
	last *plan
}

// wordsPerBlock is small, because a single retained number keeps its whole block alive.
const wordsPerBlock = 16

type visit struct {
	original, copied unsafe.Pointer
	plan             *plan
}

// plan caches which parts of a type refer to other memory.
type plan struct {
	typ  reflect.Type
	kind reflect.Kind
	// flat is true if assignment is a sufficient copy.
	flat bool
	// elem is the plan for the elements of a pointer, slice, array or map.
	elem *plan
	// fields are the fields of a struct that are not flat.
	fields []field
	// pointerTo is a variable of type *typ, and target its address. Aiming it at a value is much cheaper than
	// [reflect.NewAt].
	pointerTo reflect.Value
	target    *unsafe.Pointer
}

type field struct {
	offset uintptr
	plan   *plan
}

// Detach replaces everything that *p refers to with a copy, including unexported fields. Strings, functions, channels,
// map keys and errors stay shared, as do the internals of time, sync, reflect and protobuf types.
func Detach[T any](c *Copier, p *T) {
	if t := reflect.TypeFor[T](); c.last == nil || c.last.typ != t {
		c.last = c.planFor(t)
	}
	c.detach(unsafe.Pointer(p), c.last)
}

func (c *Copier) planFor(t reflect.Type) *plan {
	if p, ok := c.plans[t]; ok {
		return p
	}
	if c.plans == nil {
		c.plans = map[reflect.Type]*plan{}
	}
	p := &plan{typ: t, kind: t.Kind(), flat: opaque(t)}
	c.plans[t] = p
	variable := reflect.New(reflect.PointerTo(t))
	p.pointerTo, p.target = variable.Elem(), (*unsafe.Pointer)(targetOf(variable))
	if p.flat {
		return p
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Array:
		p.elem = c.planFor(t.Elem())
		p.flat = t.Kind() == reflect.Array && p.elem.flat
	case reflect.Struct:
		for i := range t.NumField() {
			if inner := c.planFor(t.Field(i).Type); !inner.flat {
				p.fields = append(p.fields, field{t.Field(i).Offset, inner})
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

// at returns the settable value at an address.
func (p *plan) at(address unsafe.Pointer) reflect.Value {
	*p.target = address
	return p.pointerTo.Elem()
}

// isNil reports whether a value is a nil pointer or slice, as most fields of a typical message are.
func (p *plan) isNil(address unsafe.Pointer) bool {
	return (p.kind == reflect.Pointer || p.kind == reflect.Slice) && *(*unsafe.Pointer)(address) == nil
}

// detach works on addresses, which is faster than reflection and also reaches unexported fields.
func (c *Copier) detach(address unsafe.Pointer, p *plan) {
	if p.flat {
		return
	}
	switch p.kind {
	case reflect.Pointer:
		if target := (*unsafe.Pointer)(address); *target != nil {
			*target = c.pointer(*target, p.elem)
		}
	case reflect.Struct:
		for _, f := range p.fields {
			if field := unsafe.Add(address, f.offset); !f.plan.isNil(field) {
				c.detach(field, f.plan)
			}
		}
	case reflect.Array:
		c.detachElements(address, p.typ.Len(), p.elem)
	case reflect.Slice:
		c.detachSlice(address, p)
	case reflect.Interface:
		if v := p.at(address); !v.IsNil() {
			v.Set(c.value(v.Elem(), c.planFor(v.Elem().Type())))
		}
	case reflect.Map:
		c.detachMap(p.at(address), p.elem)
	}
}

func (c *Copier) detachElements(first unsafe.Pointer, count int, elem *plan) {
	for i := 0; !elem.flat && i < count; i++ {
		c.detach(unsafe.Add(first, uintptr(i)*elem.typ.Size()), elem)
	}
}

func (c *Copier) detachSlice(address unsafe.Pointer, p *plan) {
	switch bytes := (*[]byte)(address); { // all slices have the same header
	case *bytes == nil:
	case p.elem.kind == reflect.Uint8:
		*bytes = clone(*bytes)
	case p.elem.kind == reflect.Pointer:
		pointers := (*[]unsafe.Pointer)(address)
		*pointers = clone(*pointers)
		c.detachElements(unsafe.Pointer(unsafe.SliceData(*pointers)), len(*pointers), p.elem)
	default:
		v := p.at(address)
		copied := reflect.MakeSlice(p.typ, v.Len(), v.Len())
		reflect.Copy(copied, v)
		v.Set(copied)
		c.detachElements(targetOf(copied), copied.Len(), p.elem)
	}
}

// clone copies a slice without spare capacity.
func clone[T any](s []T) []T {
	copied := make([]T, len(s))
	copy(copied, s)
	return copied
}

func (c *Copier) detachMap(v reflect.Value, elem *plan) {
	if v.IsNil() {
		return
	}
	copied := reflect.MakeMapWithSize(v.Type(), v.Len())
	// determinism: the copy is the same in any order
	for entry := v.MapRange(); entry.Next(); {
		copied.SetMapIndex(entry.Key(), c.value(entry.Value(), elem))
	}
	v.Set(copied)
}

func (c *Copier) value(v reflect.Value, p *plan) reflect.Value {
	copied := reflect.New(p.typ)
	copied.Elem().Set(v)
	c.detach(targetOf(copied), p)
	return copied.Elem()
}

// pointer returns the address of a deep copy of a value.
func (c *Copier) pointer(original unsafe.Pointer, p *plan) unsafe.Pointer {
	switch p.kind {
	case reflect.Uint64, reflect.Int64:
		return copyNumber[uint64](c, original)
	case reflect.Uint32, reflect.Int32:
		return copyNumber[uint32](c, original)
	}
	for _, v := range c.path {
		if v.original == original && v.plan == p {
			return v.copied
		}
	}
	v := reflect.New(p.typ)
	v.Elem().Set(p.at(original))
	copied := targetOf(v)
	c.path = append(c.path, visit{original, copied, p})
	c.detach(copied, p)
	c.path = c.path[:len(c.path)-1]
	return copied
}

func copyNumber[T uint32 | uint64](c *Copier, original unsafe.Pointer) unsafe.Pointer {
	if len(c.words) == 0 {
		c.words = make([]uint64, wordsPerBlock)
	}
	copied := unsafe.Pointer(&c.words[0])
	c.words = c.words[1:]
	*(*T)(copied) = *(*T)(original)
	return copied
}

// targetOf returns the address that a pointer or slice holds.
func targetOf(v reflect.Value) unsafe.Pointer {
	// determinism: the address only locates the value
	return v.UnsafePointer()
}
