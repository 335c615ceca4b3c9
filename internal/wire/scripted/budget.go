package scripted

import (
	"fmt"
	"reflect"
	"slices"

	"go.starlark.net/starlark"
	"go.starlark.net/syntax"

	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/record"
)

// The interpreter counts steps but not memory, and one step can double a value. So a file is rewritten before it is
// compiled: each operation that can make a large value passes its operands or its result through a function that
// counts their size.

const (
	// maxSteps and maxAllocated bound one call of decode.
	maxSteps     = 5_000_000
	maxAllocated = 4 * framing.MaxMessage
	// maxState bounds the dicts that a decoder keeps between calls.
	maxState = 16 << 20
	// valueSize is charged for each element of a collection.
	valueSize = 32
)

// The names of the counting functions are not valid identifiers, so a file cannot hide them.
const chargeName, timesName = "$charge", "$times"

type budget struct {
	thread    *starlark.Thread
	allocated int
	// unmeasured estimates what the calls since the last measurement of the state may have added to it.
	unmeasured int
}

func newBudget(print func(string)) *budget {
	b := &budget{thread: &starlark.Thread{}}
	b.thread.Print = func(_ *starlark.Thread, line string) {
		if print != nil {
			print(line)
		}
	}
	b.thread.OnMaxSteps = func(t *starlark.Thread) {
		t.Cancel(fmt.Sprintf("more than %d steps for one message; does a loop not end?", maxSteps))
	}
	b.thread.SetLocal("budget", b)
	b.thread.SetMaxExecutionSteps(maxSteps)
	return b
}

func budgetOf(t *starlark.Thread) *budget { return t.Local("budget").(*budget) }

func (b *budget) reset() {
	b.thread.Steps, b.allocated = 0, 0
	b.thread.Uncancel()
}

func (b *budget) spend(bytes int) error {
	b.allocated += bytes
	if b.allocated > maxAllocated {
		return fmt.Errorf("more than %d MiB of memory for one message", maxAllocated>>20)
	}
	return nil
}

// checkState measures the state whenever it may have grown by a good part of its limit.
func (b *budget) checkState(dicts ...starlark.Value) error {
	b.unmeasured += b.allocated + int(b.thread.Steps)*valueSize/4
	if b.unmeasured < maxState/4 {
		return nil
	}
	b.unmeasured = 0
	if size(starlark.Tuple(dicts), 0, maxState) > maxState {
		return fmt.Errorf("the decoder keeps more than %d MiB in state, connection and cluster", maxState>>20)
	}
	return nil
}

// size returns the bytes that a value takes if none of its parts are shared, or some number above the limit.
func size(v starlark.Value, depth, limit int) int {
	if s, ok := text(v); ok {
		return len(s)
	}
	if depth > record.MaxDepth {
		return limit + 1
	}
	total := 0
	switch v := v.(type) {
	case starlark.Int:
		if _, small := v.Int64(); !small {
			total = v.BigInt().BitLen() / 8
		}
	case *reader:
		total = len(v.data)
	case starlark.IterableMapping:
		for _, item := range v.Items() {
			if total <= limit {
				total += size(item, depth, limit-total)
			}
		}
	case starlark.Iterable:
		elements := v.Iterate()
		defer elements.Done()
		for element := starlark.Value(nil); total <= limit && elements.Next(&element); {
			total += valueSize + size(element, depth+1, limit-total)
		}
	}
	return total
}

func meteringHelpers() starlark.StringDict {
	charge := func(t *starlark.Thread, _ string, args arguments) (starlark.Value, error) {
		return args[0], budgetOf(t).spend(size(args[0], 0, maxAllocated))
	}
	times := func(t *starlark.Thread, _ string, args arguments) (starlark.Value, error) {
		for i, operand := range args {
			bytes := size(operand, 0, maxAllocated)
			if count, ok := args[1-i].(starlark.Int); ok && operand.Type() != "int" && count.Sign() > 0 {
				n, small := count.Int64()
				if !small || n > maxAllocated {
					n = maxAllocated + 1
				}
				bytes = int(min(int64(bytes)*n, maxAllocated+1))
			}
			if err := budgetOf(t).spend(bytes); err != nil {
				return nil, err
			}
		}
		return starlark.Binary(syntax.STAR, args[0], args[1])
	}
	return starlark.StringDict{chargeName: builtin(chargeName, charge), timesName: builtin(timesName, times)}
}

// meter rewrites a file so that it counts its memory.
func meter(file *syntax.File) error {
	var nodes []syntax.Node
	syntax.Walk(file, func(n syntax.Node) bool {
		if n != nil {
			nodes = append(nodes, n)
		}
		return true
	})
	for _, n := range slices.Backward(nodes) { // operands before their operations
		// The syntax package cannot replace a node, so each expression is replaced in the field that holds it.
		fields := reflect.ValueOf(n).Elem()
		for i := range fields.NumField() {
			if !fields.Type().Field(i).IsExported() {
				continue
			}
			switch field := fields.Field(i).Addr().Interface().(type) {
			case *syntax.Expr:
				*field = metered(*field)
			case *[]syntax.Expr:
				for j, e := range *field {
					(*field)[j] = metered(e)
				}
			}
		}
		switch n := n.(type) {
		case *syntax.AssignStmt:
			if n.Op == syntax.STAR_EQ {
				return fmt.Errorf("%v: a decoder cannot use *=; write x = x * y", n.OpPos)
			} else if n.Op == syntax.PLUS_EQ || n.Op == syntax.PERCENT_EQ {
				n.RHS = call(chargeName, n.RHS)
			}
		case *syntax.CallExpr:
			chargeArguments(n)
		}
	}
	return nil
}

// metered returns the replacement of an expression.
func metered(e syntax.Expr) syntax.Expr {
	switch e := e.(type) {
	case *syntax.BinaryExpr:
		if e.Op == syntax.STAR {
			return call(timesName, e.X, e.Y)
		}
		if e.Op == syntax.PLUS && !isIntLiteral(e.Y) || e.Op == syntax.PERCENT {
			return call(chargeName, e)
		}
	case *syntax.CallExpr:
		if copies(e) {
			return call(chargeName, e)
		}
	}
	return e
}

func isIntLiteral(e syntax.Expr) bool {
	literal, ok := e.(*syntax.Literal)
	return ok && literal.Token == syntax.INT
}

// copies reports whether a call may make a value at least as large as its arguments.
func copies(c *syntax.CallExpr) bool {
	name, _ := c.Fn.(*syntax.Ident)
	if dot, ok := c.Fn.(*syntax.DotExpr); ok {
		name = dot.Name
	}
	if name == nil {
		return false
	}
	switch name.Name {
	case "list", "tuple", "dict", "set", "sorted", "reversed", "enumerate", "zip", "str", "repr", "bytes", "print",
		"extend", "update", "join", "format", "replace":
		return true
	}
	return false
}

// chargeArguments counts the positional arguments of a call that copies them, before it can run out of memory.
func chargeArguments(c *syntax.CallExpr) {
	for i, arg := range c.Args {
		keyword, _ := arg.(*syntax.BinaryExpr)
		_, starred := arg.(*syntax.UnaryExpr)
		if copies(c) && !starred && (keyword == nil || keyword.Op != syntax.EQ) {
			c.Args[i] = call(chargeName, arg)
		}
	}
}

func call(name string, args ...syntax.Expr) syntax.Expr {
	at := syntax.Start(args[0])
	return &syntax.CallExpr{Fn: &syntax.Ident{NamePos: at, Name: name}, Lparen: at, Args: args, Rparen: at}
}
