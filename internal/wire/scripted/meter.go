package scripted

import (
	"reflect"
	"slices"

	"go.starlark.net/starlark"
	"go.starlark.net/syntax"
)

// This file rewrites a decoder before it is compiled, so that every operation whose cost depends on its operands goes
// through a function that charges the budget.

// The names of those functions are not valid identifiers, so a file cannot hide them.
const (
	madeName, keyName, sliceName, spreadName, methodName = "$made", "$key", "$slice", "$spread", "$method"
	// An operator's function is named by one of these prefixes and the operator.
	binaryPrefix, assignPrefix = "$", "$="
)

// arithmetic lists the operators that have an augmented assignment, in the order of those tokens from PLUS_EQ on.
var arithmetic = []syntax.Token{
	syntax.PLUS, syntax.MINUS, syntax.STAR, syntax.SLASH, syntax.SLASHSLASH, syntax.PERCENT,
	syntax.AMP, syntax.PIPE, syntax.CIRCUMFLEX, syntax.LTLT, syntax.GTGT,
}

var comparisons = []syntax.Token{syntax.EQL, syntax.NEQ, syntax.LT, syntax.LE, syntax.GT, syntax.GE}

// meteringHelpers returns the functions that a rewritten file calls, and replacements for Starlark's own.
func meteringHelpers() starlark.StringDict {
	all := starlark.StringDict{}
	add := func(name string, f func(*budget, arguments) (starlark.Value, error)) {
		all[name] = builtin(name, func(t *starlark.Thread, _ string, args arguments) (starlark.Value, error) {
			return f(budgetOf(t), args)
		})
	}
	charge := func(name string, f func(*budget, starlark.Value) error) {
		add(name, func(b *budget, args arguments) (starlark.Value, error) { return args[0], f(b, args[0]) })
	}
	charge(madeName, (*budget).made)
	charge(keyName, (*budget).scanValue)
	charge(spreadName, func(b *budget, v starlark.Value) error { return b.spend(shallowSize(v)) })
	charge(sliceName, func(b *budget, v starlark.Value) error {
		if _, copied := v.(*starlark.List); copied { // other slices without a stride share their memory
			return b.made(v)
		}
		return nil
	})
	add(methodName, func(_ *budget, args arguments) (starlark.Value, error) { return meteredMethod(args[0]), nil })
	for _, op := range slices.Concat(arithmetic, comparisons, []syntax.Token{syntax.IN, syntax.NOT_IN}) {
		add(binaryPrefix+op.String(), func(b *budget, args arguments) (starlark.Value, error) {
			return b.binary(op, args[0], args[1])
		})
	}
	for _, op := range arithmetic {
		add(assignPrefix+op.String(), func(b *budget, args arguments) (starlark.Value, error) {
			return &assignment{args[0], op, b}, nil
		})
	}
	for _, name := range starlark.Universe.Keys() {
		if f, ok := starlark.Universe[name].(*starlark.Builtin); ok && !slices.Contains(constantTime, name) {
			all[name] = costlyBuiltin{f}
		}
	}
	return all
}

// meter rewrites a file.
func meter(file *syntax.File) {
	var nodes []syntax.Node
	syntax.Walk(file, func(n syntax.Node) bool {
		if n != nil {
			nodes = append(nodes, n)
		}
		return true
	})
	for _, n := range slices.Backward(nodes) { // operands before their operations
		replaceOperands(n)
		switch n := n.(type) {
		case *syntax.AssignStmt:
			if n.Op != syntax.EQ { // see [assignment]
				n.Op, n.RHS = syntax.MINUS_EQ, call(assignPrefix+arithmetic[n.Op-syntax.PLUS_EQ].String(), n.RHS)
			}
		case *syntax.IndexExpr:
			n.Y = meteredKey(n.Y)
		case *syntax.DictEntry:
			n.Key = meteredKey(n.Key)
		case *syntax.CallExpr:
			for _, arg := range n.Args {
				if u, ok := arg.(*syntax.UnaryExpr); ok && (u.Op == syntax.STAR || u.Op == syntax.STARSTAR) {
					u.X = call(spreadName, u.X)
				}
			}
		}
	}
}

// replaceOperands meters the expressions directly below a node. The syntax package cannot replace a node, so each is
// replaced in the field that holds it.
func replaceOperands(n syntax.Node) {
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
}

// metered returns the replacement of an expression.
func metered(e syntax.Expr) syntax.Expr {
	switch e := e.(type) {
	case *syntax.BinaryExpr:
		searches := (e.Op == syntax.IN || e.Op == syntax.NOT_IN) && !isConstant(e.Y)
		compares := slices.Contains(comparisons, e.Op) && !isConstant(e.X) && !isConstant(e.Y)
		if searches || compares || slices.Contains(arithmetic, e.Op) {
			return callAt(e.OpPos, binaryPrefix+e.Op.String(), e.X, e.Y)
		}
	case *syntax.UnaryExpr:
		if (e.Op == syntax.MINUS || e.Op == syntax.TILDE) && !isConstant(e) {
			return call(madeName, e)
		}
	case *syntax.SliceExpr:
		if e.Step == nil {
			return call(sliceName, e)
		}
		return call(madeName, e)
	case *syntax.DictExpr:
		return call(madeName, e)
	case *syntax.Comprehension:
		if e.Curly {
			return call(madeName, e)
		}
	case *syntax.DotExpr:
		if isCostlyMethod(e.Name.Name) {
			return call(methodName, e)
		}
	}
	return e
}

func meteredKey(e syntax.Expr) syntax.Expr {
	if isConstant(e) {
		return e
	}
	return call(keyName, e)
}

// isConstant reports whether the source spells out an expression's value, which bounds the cost of comparing it.
func isConstant(e syntax.Expr) bool {
	switch e := e.(type) {
	case *syntax.Literal:
		return true
	case *syntax.Ident:
		return e.Name == "None" || e.Name == "True" || e.Name == "False"
	case *syntax.UnaryExpr:
		return isConstant(e.X)
	case *syntax.ParenExpr:
		return isConstant(e.X)
	case *syntax.TupleExpr:
		return !slices.ContainsFunc(e.List, func(element syntax.Expr) bool { return !isConstant(element) })
	}
	return false
}

func call(name string, arg syntax.Expr) syntax.Expr { return callAt(syntax.Start(arg), name, arg) }

func callAt(at syntax.Position, name string, args ...syntax.Expr) syntax.Expr {
	return &syntax.CallExpr{Fn: &syntax.Ident{NamePos: at, Name: name}, Lparen: at, Args: args, Rparen: at}
}
