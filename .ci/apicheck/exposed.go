package main

import (
	"go/types"
	"maps"
	"slices"
)

// exposure walks all types that a program can reach from the current API.
type exposure struct {
	*comparison
	module  *module
	visited map[*types.Named]bool
}

// exposures reports each use of an internal type that has no counterpart in the release. Once released, its fields and
// methods could never change. The comparison must be complete.
func (c *comparison) exposures(now *module) {
	e := exposure{c, now, map[*types.Named]bool{}}
	for _, path := range slices.Sorted(maps.Keys(now.public)) {
		scope := now.public[path].Scope()
		for _, name := range scope.Names() {
			if o := scope.Lookup(name); o.Exported() {
				e.walk(path+"."+name, o.Type())
			}
		}
	}
}

// walk visits the type of the declaration called name.
func (e exposure) walk(name string, t types.Type) {
	switch t := t.(type) {
	case *types.Alias:
		e.arguments(name, t.TypeArgs())
		if !e.foreign(t.Obj()) {
			e.walk(name, t.Rhs())
		}
	case *types.Named:
		e.arguments(name, t.TypeArgs())
		e.named(name, t.Origin())
	case *types.Map:
		e.walk(name, t.Key())
		e.walk(name, t.Elem())
	case interface{ Elem() types.Type }:
		e.walk(name, t.Elem())
	case *types.Signature:
		e.constraints(name, t.TypeParams())
		for _, v := range slices.AppendSeq(slices.Collect(t.Params().Variables()), t.Results().Variables()) {
			e.walk(name, v.Type())
		}
	case *types.Struct:
		e.selectable(name, t)
	case *types.Interface:
		e.selectable(name, t)
		if !t.IsMethodSet() {
			for embedded := range t.EmbeddedTypes() {
				e.walk(name, embedded)
			}
		}
	case *types.Union:
		for term := range t.Terms() {
			e.walk(name, term.Type())
		}
	}
}

func (e exposure) arguments(name string, list *types.TypeList) {
	for t := range list.Types() {
		e.walk(name, t)
	}
}

func (e exposure) constraints(name string, list *types.TypeParamList) {
	for p := range list.TypeParams() {
		e.walk(name, p.Constraint())
	}
}

// foreign reports whether a name is predeclared, or belongs to the API of another module.
func (e exposure) foreign(o *types.TypeName) bool {
	return o.Pkg() == nil || !isInternal(o.Pkg().Path()) && e.module.public[o.Pkg().Path()] == nil
}

func (e exposure) named(user string, t *types.Named) {
	if e.foreign(t.Obj()) || e.visited[t] {
		return
	}
	path := t.Obj().Pkg().Path()
	name := path + "." + t.Obj().Name()
	if isInternal(path) && e.released[t] == nil {
		e.report(user, "exposes the internal type %s; unexport it, or use a function of an internal package", name)
		return
	}
	e.visited[t] = true
	e.constraints(name, t.TypeParams())
	if _, isStruct := t.Underlying().(*types.Struct); !isStruct {
		e.walk(name, t.Underlying())
	}
	if !types.IsInterface(t) {
		e.selectable(name, t)
	}
}

// selectable visits the exported fields and methods of a type, including promoted ones.
func (e exposure) selectable(name string, t types.Type) {
	for _, field := range slices.Sorted(maps.Keys(fieldNames(t, map[types.Type]bool{}))) {
		if o, _, _ := types.LookupFieldOrMethod(t, true, nil, field); o != nil {
			e.walk(name+"."+field, o.Type())
		}
	}
	if !types.IsInterface(t) {
		t = types.NewPointer(t)
	}
	for m := range types.NewMethodSet(t).Methods() {
		if m.Obj().Exported() {
			e.walk(name+"."+m.Obj().Name(), m.Obj().Type())
		}
	}
}
