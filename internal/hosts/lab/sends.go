package lab

import (
	"go/ast"

	"raftsim/internal/linux/source"
)

// sendHooks returns the call of raftsimSend that is to precede each statement that sends on a channel or makes an
// RPC. It leaves out the channels that cannot be evaluated twice, and the statements before which no other can stand.
func sendHooks(f *file) map[ast.Node]string {
	hooks := map[ast.Node]string{}
	for node := range ast.Preorder(f.File) {
		var statements []ast.Stmt
		switch parent := node.(type) {
		case *ast.BlockStmt:
			statements = parent.List
		case *ast.CaseClause:
			statements = parent.Body
		case *ast.CommClause:
			statements = parent.Body
		}
		for _, statement := range statements {
			if channel := sentOn(statement); channel != "" {
				hooks[statement] = source.SendMarker + "(" + channel + "); "
			} else if callsPeer(statement) {
				hooks[statement] = source.SendMarker + "(nil); "
			}
		}
	}
	return hooks
}

// callsPeer reports whether a statement has a Call(method, args, reply) outside its blocks.
func callsPeer(statement ast.Stmt) (found bool) {
	ast.Inspect(statement, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause:
			return false
		case *ast.CallExpr:
			method, ok := n.Fun.(*ast.SelectorExpr)
			found = found || ok && method.Sel.Name == "Call" && len(n.Args) == 3
		}
		return true
	})
	return found
}

// sentOn returns the name of the channel of a send, or of the first send in a select, or "".
func sentOn(statement ast.Stmt) string {
	switch s := statement.(type) {
	case *ast.SendStmt:
		return dottedName(s.Chan)
	case *ast.SelectStmt:
		for _, clause := range s.Body.List {
			if c, ok := clause.(*ast.CommClause); ok && sentOn(c.Comm) != "" {
				return sentOn(c.Comm)
			}
		}
	}
	return ""
}

// dottedName returns the text of an expression such as rf.applyCh, or "" for any other.
func dottedName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		if owner := dottedName(e.X); owner != "" {
			return owner + "." + e.Sel.Name
		}
	}
	return ""
}
