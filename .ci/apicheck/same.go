package main

import (
	"go/types"
	"iter"
	"slices"
	"strings"
)

// same reports whether a type of the release and a current type are identical, once moved types are paired.
func (c *comparison) same(old, now types.Type) bool {
	now = types.Unalias(now)
	switch old := types.Unalias(old).(type) {
	case *types.Basic:
		return types.Identical(old, now)
	case *types.Pointer:
		now, ok := now.(*types.Pointer)
		return ok && c.same(old.Elem(), now.Elem())
	case *types.Slice:
		now, ok := now.(*types.Slice)
		return ok && c.same(old.Elem(), now.Elem())
	case *types.Array:
		now, ok := now.(*types.Array)
		return ok && old.Len() == now.Len() && c.same(old.Elem(), now.Elem())
	case *types.Map:
		now, ok := now.(*types.Map)
		return ok && c.same(old.Key(), now.Key()) && c.same(old.Elem(), now.Elem())
	case *types.Chan:
		now, ok := now.(*types.Chan)
		return ok && old.Dir() == now.Dir() && c.same(old.Elem(), now.Elem())
	case *types.TypeParam:
		now, ok := now.(*types.TypeParam)
		return ok && old.Index() == now.Index()
	case *types.Signature:
		now, ok := now.(*types.Signature)
		sameType := func(a, b *types.Var) bool { return c.same(a.Type(), b.Type()) }
		return ok && old.Variadic() == now.Variadic() && c.sameConstraints(old.TypeParams(), now.TypeParams()) &&
			pairwise(old.Params().Variables(), now.Params().Variables(), sameType) &&
			pairwise(old.Results().Variables(), now.Results().Variables(), sameType)
	case *types.Struct:
		now, ok := now.(*types.Struct)
		return ok && pairwise(old.Fields(), now.Fields(), func(a, b *types.Var) bool {
			return a.Name() == b.Name() && a.Embedded() == b.Embedded() && c.same(a.Type(), b.Type())
		})
	case *types.Interface:
		now, ok := now.(*types.Interface)
		return ok && pairwise(old.Methods(), now.Methods(), func(a, b *types.Func) bool {
			return a.Name() == b.Name() && c.same(a.Type(), b.Type())
		}) && (old.IsMethodSet() && now.IsMethodSet() || pairwise(old.EmbeddedTypes(), now.EmbeddedTypes(), c.same))
	case *types.Union:
		now, ok := now.(*types.Union)
		return ok && pairwise(old.Terms(), now.Terms(), func(a, b *types.Term) bool {
			return a.Tilde() == b.Tilde() && c.same(a.Type(), b.Type())
		})
	case *types.Named:
		now, ok := now.(*types.Named)
		// A generic type's declaration has no type arguments, while an alias of it passes its own parameters.
		return ok && c.pair(old.Origin(), now.Origin()) &&
			(old.TypeArgs().Len() == 0 || pairwise(old.TypeArgs().Types(), now.TypeArgs().Types(), c.same))
	}
	return false
}

func (c *comparison) sameConstraints(old, now *types.TypeParamList) bool {
	return pairwise(old.TypeParams(), now.TypeParams(), func(a, b *types.TypeParam) bool {
		return c.same(a.Constraint(), b.Constraint())
	})
}

// pair records that now has taken the place of old, and reports whether that agrees with the pairs so far.
func (c *comparison) pair(old, now *types.Named) bool {
	if !c.ours(old) || !c.ours(now) {
		return types.TypeString(old, nil) == types.TypeString(now, nil)
	}
	if c.current[old] == nil && c.released[now] == nil {
		c.current[old], c.released[now] = now, old
		c.pending = append(c.pending, old)
	}
	return c.current[old] == now
}

func (c *comparison) ours(t *types.Named) bool {
	p := t.Obj().Pkg()
	return p != nil && strings.HasPrefix(p.Path()+"/", c.root+"/")
}

func pairwise[T any](a, b iter.Seq[T], equal func(T, T) bool) bool {
	return slices.EqualFunc(slices.Collect(a), slices.Collect(b), equal)
}
