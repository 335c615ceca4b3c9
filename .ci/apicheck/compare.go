package main

import (
	"fmt"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// comparison walks the API of a release and the current API side by side.
type comparison struct {
	// root is the first element of the module's path. Types from below it may move; all others must be the same.
	root string
	// current maps each named type of the release to the type that has taken its place, and released is the inverse.
	current, released map[*types.Named]*types.Named
	// pending lists the released types whose fields and methods have yet to be compared.
	pending []*types.Named

	checked  int
	problems []string
}

func compare(old, now *module, closed bool) *comparison {
	root, _, _ := strings.Cut(old.path, "/")
	c := &comparison{root: root, current: map[*types.Named]*types.Named{}, released: map[*types.Named]*types.Named{}}
	for _, path := range old.commands {
		if !slices.Contains(now.commands, path) {
			c.report(path, "the command was removed")
		}
	}
	for _, path := range slices.Sorted(maps.Keys(now.public)) {
		if closed && old.public[path] == nil && path != "raftsim/checker/invariants" { // public by design
			c.report(path, "the public package is new; move it below an internal directory")
		}
	}
	// Types come first, so that a changed signature is reported as such and does not establish a wrong pair.
	paths := slices.Sorted(maps.Keys(old.public))
	for _, path := range paths {
		c.scope(old.public[path], now.public[path], true)
	}
	nameable := len(c.pending)
	for _, path := range paths {
		c.scope(old.public[path], now.public[path], false)
	}
	for i := 0; i < len(c.pending); i++ {
		c.members(c.pending[i], c.current[c.pending[i]], i < nameable)
	}
	if closed {
		c.exposures(now)
	}
	return c
}

func (c *comparison) report(name, format string, args ...any) {
	c.problems = append(c.problems, name+": "+fmt.Sprintf(format, args...))
}

// scope compares either the types of a package, or its other names.
func (c *comparison) scope(old, now *types.Package, wantTypes bool) {
	if now == nil {
		if wantTypes {
			c.report(old.Path(), "the package was removed")
		}
		return
	}
	for _, name := range old.Scope().Names() {
		o := old.Scope().Lookup(name)
		if _, isType := o.(*types.TypeName); o.Exported() && isType == wantTypes {
			c.object(old.Path()+"."+name, o, now.Scope().Lookup(name))
		}
	}
}

// object compares a type name, constant, variable, function, field or method. now is nil if it no longer exists.
func (c *comparison) object(name string, old, now types.Object) {
	c.checked++
	switch {
	case now == nil:
		c.report(name, "removed")
	case fmt.Sprintf("%T", old) != fmt.Sprintf("%T", now), !c.same(old.Type(), now.Type()):
		c.report(name, "changed from %v to %v", old, now)
	default:
		if was, ok := old.(*types.Const); ok {
			if is := now.(*types.Const); !constant.Compare(was.Val(), token.EQL, is.Val()) {
				c.report(name, "value changed from %v to %v", was.Val(), is.Val())
			}
		}
	}
}

// members compares the definitions of two named types. Unless old is nameable, a program can only obtain its values.
func (c *comparison) members(old, now *types.Named, nameable bool) {
	name := old.Obj().Pkg().Path() + "." + old.Obj().Name()
	if !c.sameConstraints(old.TypeParams(), now.TypeParams()) {
		c.report(name, "its type parameters changed")
	}
	switch was := old.Underlying().(type) {
	case *types.Struct:
		c.fields(name, old, now)
	case *types.Interface:
		is, ok := now.Underlying().(*types.Interface)
		sealed := slices.ContainsFunc(slices.Collect(was.Methods()), func(m *types.Func) bool { return !m.Exported() })
		if !ok || !sealed && is.NumMethods() > was.NumMethods() || !was.IsMethodSet() && !c.same(was, is) {
			c.report(name, "other types can no longer implement it")
		}
	default:
		if !c.same(was, now.Underlying()) && (nameable || !widened(was, now.Underlying())) {
			c.report(name, "changed from %v to %v", was, now.Underlying())
		}
	}
	// A value's method set is a subset of the pointer's. A method must stay in the smallest set that had it.
	seen := map[string]bool{}
	for _, pair := range [][2]types.Type{{old, now}, {types.NewPointer(old), types.NewPointer(now)}} {
		methods := types.NewMethodSet(pair[1])
		for m := range types.NewMethodSet(pair[0]).Methods() {
			if was := m.Obj(); was.Exported() && !seen[was.Name()] {
				seen[was.Name()] = true
				var is types.Object
				if found := methods.Lookup(nil, was.Name()); found != nil {
					is = found.Obj()
				}
				c.object(name+"."+was.Name(), was, is)
			}
		}
	}
}

// widened reports whether an unsigned integer type has grown to 64 bits.
func widened(old, now types.Type) bool {
	was, ok := old.(*types.Basic)
	return ok && was.Info()&types.IsUnsigned != 0 && now == types.Typ[types.Uint64]
}

// fields compares the exported fields of a struct, including promoted ones.
func (c *comparison) fields(name string, old, now *types.Named) {
	if _, ok := now.Underlying().(*types.Struct); !ok {
		c.report(name, "no longer a struct")
		return
	}
	if types.Comparable(old) && !types.Comparable(now) {
		c.report(name, "no longer comparable")
	}
	for _, field := range slices.Sorted(maps.Keys(fieldNames(old, map[types.Type]bool{}))) {
		was, oldPath, _ := types.LookupFieldOrMethod(old, true, nil, field)
		if _, selectable := was.(*types.Var); !selectable {
			continue
		}
		is, newPath, _ := types.LookupFieldOrMethod(now, true, nil, field)
		c.object(name+"."+field, was, is)
		if len(oldPath) == 1 && is != nil && len(newPath) > 1 {
			c.report(name+"."+field, "moved to an embedded struct, so a literal can no longer set it")
		}
	}
}

// fieldNames returns the exported field names of a struct and of the structs that it embeds.
func fieldNames(t types.Type, visited map[types.Type]bool) map[string]bool {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		t = pointer.Elem()
	}
	names := map[string]bool{}
	s, ok := t.Underlying().(*types.Struct)
	if !ok || visited[s] {
		return names
	}
	visited[s] = true
	for field := range s.Fields() {
		if field.Exported() {
			names[field.Name()] = true
		}
		if field.Embedded() {
			maps.Copy(names, fieldNames(field.Type(), visited))
		}
	}
	return names
}
