package scripted

import (
	"slices"
	"strings"

	"go.starlark.net/starlark"
	"go.starlark.net/syntax"
)

// binary applies an operator, and charges for it.
func (b *budget) binary(op syntax.Token, x, y starlark.Value) (starlark.Value, error) {
	switch {
	case op == syntax.IN || op == syntax.NOT_IN:
		if err := b.search(x, y); err != nil {
			return nil, err
		}
		return starlark.Binary(op, x, y)
	case slices.Contains(comparisons, op):
		smaller := x
		if shallowSize(y) < shallowSize(x) {
			smaller = y
		}
		if err := b.scanValue(smaller); err != nil {
			return nil, err
		}
		result, err := starlark.Compare(op, x, y)
		return starlark.Bool(result), err
	}
	if err := b.prepare(op, x, y); err != nil {
		return nil, err
	}
	result, err := starlark.Binary(op, x, y)
	if err != nil {
		return nil, err
	}
	return result, b.made(result)
}

// search charges for finding an element in a container.
func (b *budget) search(element, container starlark.Value) error {
	switch container.(type) {
	case *starlark.Dict, *starlark.Set:
		return b.scanValue(element)
	}
	return b.scanValue(container)
}

// prepare charges for reading the operands of an arithmetic operator, and refuses a result that would be too large.
func (b *budget) prepare(op syntax.Token, x, y starlark.Value) error {
	m, isInt := x.(starlark.Int)
	n, byInt := y.(starlark.Int)
	format, isString := x.(starlark.String)
	switch {
	case isInt && byInt && (op == syntax.STAR || op == syntax.SLASHSLASH || op == syntax.PERCENT):
		return b.scan(intSize(m) + intSize(n) + intSize(m)*intSize(n)/64)
	case isInt && byInt:
		return b.scan(intSize(m) + intSize(n))
	case op == syntax.STAR && isInt:
		return b.affordCopies(y, m)
	case op == syntax.STAR && byInt:
		return b.affordCopies(x, n)
	case op == syntax.PERCENT && isString:
		uses := 1
		if _, named := y.(starlark.Mapping); named {
			uses = strings.Count(string(format), "%")
		}
		return b.afford(len(format) + product(uses, size(y, 0, maxAllocated)))
	case op == syntax.PLUS:
		return nil
	}
	return b.scanValue(starlark.Tuple{x, y}) // sets and dicts hash their keys
}

// affordCopies refuses to repeat a sequence if the result, written out, would be too large.
func (b *budget) affordCopies(sequence starlark.Value, count starlark.Int) error {
	n, small := count.Int64()
	if !small || n > maxAllocated {
		n = maxAllocated + 1
	}
	if count.Sign() <= 0 {
		return nil
	}
	bytes := size(sequence, 0, maxAllocated)
	if err := b.afford(product(bytes, int(n))); err != nil {
		return err
	}
	return b.scan(bytes)
}

// assignment is the right operand of an augmented assignment. `x[i] += y` must evaluate x and i only once, so it cannot
// become a call. It becomes `x[i] -= assignment{y, +}`, which the interpreter hands to the operand, because no built-in
// type subtracts it.
type assignment struct {
	starlark.Value
	op     syntax.Token
	budget *budget
}

// Binary implements [starlark.HasBinary]. As in Starlark, += extends a list in place, and |= updates a dict in place.
func (a *assignment) Binary(_ syntax.Token, x starlark.Value, _ starlark.Side) (starlark.Value, error) {
	_, isIterable := a.Value.(starlark.Iterable)
	_, isDict := a.Value.(*starlark.Dict)
	switch x := x.(type) {
	case *starlark.List:
		if a.op == syntax.PLUS && isIterable {
			return x, a.apply(x, "extend")
		}
	case *starlark.Dict:
		if a.op == syntax.PIPE && isDict {
			return x, a.apply(x, "update")
		}
	}
	return a.budget.binary(a.op, x, a.Value)
}

func (a *assignment) apply(target starlark.HasAttrs, name string) error {
	method, err := target.Attr(name)
	if err == nil {
		_, err = starlark.Call(a.budget.thread, meteredMethod(method), arguments{a.Value}, nil)
	}
	return err
}
