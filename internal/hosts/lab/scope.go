package lab

import (
	"go/ast"
	"go/token"
	"maps"
)

// noteUses adds the names below a node that may refer to a top-level declaration, as "name" or "package.Name".
func noteUses(used map[string]bool, root ast.Node) {
	ast.Walk(scope{used, map[string]bool{"_": true}}, root)
}

// scope visits a block in source order. local holds the names that have been declared so far.
type scope struct{ used, local map[string]bool }

func (s scope) nested() scope { return scope{s.used, maps.Clone(s.local)} }

// Visit implements [ast.Visitor]. A declaration's value comes before its names, which are not yet visible there.
func (s scope) Visit(node ast.Node) ast.Visitor {
	switch n := node.(type) {
	case *ast.Ident:
		if !s.local[n.Name] {
			s.used[n.Name] = true
		}
	case *ast.SelectorExpr:
		if x, ok := n.X.(*ast.Ident); ok {
			s.used[x.Name+"."+n.Sel.Name] = true
		}
		walk(s, n.X)
	case *ast.KeyValueExpr: // the key is usually a field
		walk(s, n.Value)
	case *ast.Field:
		walk(s, n.Type)
	case *ast.LabeledStmt:
		walk(s, n.Stmt)
	case *ast.BranchStmt:
	case *ast.FuncDecl:
		s.nested().function(n.Body, n.Recv, n.Type.TypeParams, n.Type.Params, n.Type.Results)
	case *ast.FuncLit:
		s.nested().function(n.Body, n.Type.Params, n.Type.Results)
	case *ast.TypeSpec:
		declare(s, n.Name)
		return s
	case *ast.ValueSpec:
		walk(s, n.Type)
		walk(s, n.Values...)
		declare(s, n.Names...)
	case *ast.AssignStmt:
		if n.Tok != token.DEFINE {
			return s
		}
		walk(s, n.Rhs...)
		declare(s, n.Lhs...)
	case *ast.RangeStmt:
		if n.Tok != token.DEFINE {
			return s
		}
		walk(s, n.X)
		inner := s.nested()
		declare(inner, n.Key, n.Value)
		walk(inner, n.Body)
	case *ast.BlockStmt, *ast.IfStmt, *ast.ForStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.CaseClause,
		*ast.CommClause:
		return s.nested()
	default:
		return s
	}
	return nil
}

func (s scope) function(body *ast.BlockStmt, signature ...*ast.FieldList) {
	var names []*ast.Ident
	for _, fields := range signature {
		if fields != nil {
			for _, field := range fields.List {
				walk(s, field.Type)
				names = append(names, field.Names...)
			}
		}
	}
	declare(s, names...)
	if body != nil {
		walk(s, body)
	}
}

func walk[T ast.Node](s scope, nodes ...T) {
	for _, n := range nodes {
		if ast.Node(n) != nil {
			ast.Walk(s, n)
		}
	}
}

func declare[T ast.Node](s scope, names ...T) {
	for _, name := range names {
		if ident, ok := ast.Node(name).(*ast.Ident); ok {
			s.local[ident.Name] = true
		}
	}
}
