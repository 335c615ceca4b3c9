// Package gosyntax finds the variables that Go code reads and assigns. It uses no type information, so it needs neither
// a toolchain nor the code's dependencies, and it identifies a field by its name alone.
package gosyntax

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// Access is the way in which a name is used.
type Access uint8

// The kinds of access. Initialize is a field's key in a composite literal.
const (
	Read Access = iota
	Write
	Initialize
	Call
)

// Use is one occurrence of a name.
type Use struct {
	*ast.Ident
	Access Access
	// Owner is the expression before the dot of a field or a method, or nil.
	Owner ast.Expr
}

// Key returns the name, with a leading dot if it is a field or a method.
func (u Use) Key() string {
	if u.Owner != nil || u.Access == Initialize {
		return "." + u.Name
	}
	return u.Name
}

// Uses returns the uses of names in a node. It omits the nodes below it for which skip, unless nil, returns true.
func Uses(root ast.Node, skip func(ast.Node) bool) (uses []Use) {
	access, owners, updated := map[*ast.Ident]Access{}, map[*ast.Ident]ast.Expr{}, map[*ast.Ident]bool{}
	ast.Inspect(root, func(node ast.Node) bool {
		if node == nil || node != root && skip != nil && skip(node) {
			return false
		}
		written, reads := targets(node)
		for _, target := range written {
			_, whole := target.(*ast.SelectorExpr)
			name := Last(target)
			access[name], updated[name] = Write, reads || !whole && target != ast.Expr(name)
		}
		switch n := node.(type) {
		case *ast.SelectorExpr:
			owners[n.Sel] = n.X
		case *ast.CallExpr:
			access[Last(n.Fun)] = Call
		case *ast.KeyValueExpr:
			if key, ok := n.Key.(*ast.Ident); ok {
				access[key] = Initialize
			}
		case *ast.Ident:
			if n.Name != "_" {
				uses = append(uses, Use{n, access[n], owners[n]})
			}
			if updated[n] {
				uses = append(uses, Use{n, Read, owners[n]})
			}
		}
		return true
	})
	return uses
}

// targets returns the expressions that a node assigns, and reports whether their new values depend on the old ones.
func targets(node ast.Node) (written []ast.Expr, reads bool) {
	switch n := node.(type) {
	case *ast.AssignStmt:
		return n.Lhs, n.Tok != token.ASSIGN && n.Tok != token.DEFINE
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}, true
	case *ast.RangeStmt:
		return []ast.Expr{n.Key, n.Value}, false
	case *ast.ValueSpec:
		for _, name := range n.Names {
			written = append(written, name)
		}
	case *ast.ExprStmt: // time.Time has an Add that changes nothing, but its result is always used
		if call, ok := n.X.(*ast.CallExpr); ok {
			if method, ok := call.Fun.(*ast.SelectorExpr); ok && slices.Contains(updaters, method.Sel.Name) {
				return []ast.Expr{method.X}, true
			}
		}
	case *ast.CallExpr:
		return callTargets(n), false
	}
	return written, false
}

// updaters and setters are the methods of atomic values, timers and collections that change their receivers.
var (
	updaters = []string{"Add", "append", "truncate", "push", "pop", "insert", "clear"}
	setters  = []string{"Store", "Swap", "CompareAndSwap", "Reset"}
)

func callTargets(call *ast.CallExpr) []ast.Expr {
	first := call.Args[:min(1, len(call.Args))]
	switch f := call.Fun.(type) {
	case *ast.Ident:
		if f.Name == "clear" || f.Name == "delete" || f.Name == "copy" {
			return first
		}
	case *ast.SelectorExpr:
		switch name := f.Sel.Name; {
		case name == "Decode", Name(f.X) == "atomic" && !strings.HasPrefix(name, "Load"):
			return first
		case slices.Contains(setters, name):
			return []ast.Expr{f.X}
		}
	}
	return nil
}

// Last returns the variable, field or function that an expression denotes, such as b in &a.b[i], or nil.
func Last(e ast.Expr) *ast.Ident {
	switch e := bare(e).(type) {
	case *ast.Ident:
		return e
	case *ast.SelectorExpr:
		return e.Sel
	}
	return nil
}

// Name returns the name of [Last], or "".
func Name(e ast.Expr) string {
	if last := Last(e); last != nil {
		return last.Name
	}
	return ""
}

// Chain returns the names in a selector, such as a, b and c for a.b[i].c.
func Chain(e ast.Expr) []string {
	switch e := bare(e).(type) {
	case *ast.Ident:
		return []string{e.Name}
	case *ast.SelectorExpr:
		return append(Chain(e.X), e.Sel.Name)
	case *ast.CallExpr:
		return Chain(e.Fun)
	}
	return nil
}

// bare removes parentheses, indexes, pointer operators and pointer conversions.
func bare(e ast.Expr) ast.Expr {
	switch e := e.(type) {
	case *ast.ParenExpr:
		return bare(e.X)
	case *ast.StarExpr:
		return bare(e.X)
	case *ast.UnaryExpr:
		return bare(e.X)
	case *ast.IndexExpr:
		return bare(e.X)
	case *ast.IndexListExpr:
		return bare(e.X)
	case *ast.SliceExpr:
		return bare(e.X)
	case *ast.CallExpr:
		if _, converts := ast.Unparen(e.Fun).(*ast.StarExpr); converts && len(e.Args) == 1 {
			return bare(e.Args[0])
		}
	}
	return e
}

// Locals returns the names that a declaration declares in any of its scopes, including parameters.
func Locals(decl ast.Node) map[string]bool {
	locals := map[string]bool{}
	for node := range ast.Preorder(decl) {
		declared, _ := targets(node)
		declares := false
		switch n := node.(type) {
		case *ast.Field:
			for _, name := range n.Names {
				locals[name.Name] = true
			}
		case *ast.AssignStmt:
			declares = n.Tok == token.DEFINE
		case *ast.RangeStmt:
			declares = n.Tok == token.DEFINE
		case *ast.ValueSpec:
			declares = true
		}
		for _, target := range declared {
			locals[Name(target)] = locals[Name(target)] || declares
		}
	}
	return locals
}

// FunctionName returns a name such as "node.onVote".
func FunctionName(f *ast.FuncDecl) string {
	if f.Recv == nil || len(f.Recv.List) == 0 {
		return f.Name.Name
	}
	return Name(f.Recv.List[0].Type) + "." + f.Name.Name
}

// Compares reports whether a node is a comparison.
func Compares(node ast.Node) bool {
	b, ok := node.(*ast.BinaryExpr)
	return ok && b.Op.Precedence() == token.EQL.Precedence()
}
