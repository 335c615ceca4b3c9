package preempt

import (
	"go/ast"
	"path/filepath"
	"slices"
	"strings"
)

// syncMethods are matched by name alone. A wrong match is harmless, because Go may preempt before any statement.
var syncMethods = []string{
	"Lock", "RLock", "TryLock", "TryRLock", "Unlock", "RUnlock", "Wait", "Signal", "Broadcast", "Do", "Done",
	"Load", "Store", "Swap", "CompareAndSwap", "Add", "Sync",
}

// instrument adds preemption points to a file outside the standard library.
func instrument(s *source) {
	// Points at function entry expose plain data races. They are too slow to add to all of the module cache.
	local := !strings.Contains(filepath.Dir(s.path), "@v")
	atomic := atomicImport(s.syntax)
	ast.Inspect(s.syntax, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.FuncDecl:
			switch {
			case n.Body == nil || mustNotYield(n):
				return false
			case s.syntax.Name.Name == "main" && funcName(n) == "main":
				s.prepend(n.Body, startEpoch)
			case local:
				s.prepend(n.Body, point)
			}
		case *ast.FuncLit:
			if local {
				s.prepend(n.Body, point)
			}
		case *ast.BlockStmt:
			instrumentStatements(s, n.List)
		case *ast.CaseClause:
			instrumentStatements(s, n.Body)
		case *ast.CommClause:
			instrumentStatements(s, n.Body)
		case *ast.SelectorExpr:
			// Obj is set if a local declaration shadows the import.
			if x, ok := n.X.(*ast.Ident); ok && x.Name == atomic && x.Obj == nil && atomicWrappers[n.Sel.Name] != "" {
				s.insert(n.Sel.Pos(), wrapperPrefix)
			}
		}
		return true
	})
}

// instrumentStatements gives each synchronizing statement a point of its own, so that its visits are counted apart.
func instrumentStatements(s *source, list []ast.Stmt) {
	for _, statement := range list {
		found := false
		ast.Inspect(statement, func(node ast.Node) bool {
			switch n := node.(type) {
			case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause:
				return false
			case *ast.CallExpr:
				if f, ok := n.Fun.(*ast.SelectorExpr); ok {
					found = found || slices.Contains(syncMethods, f.Sel.Name) || atomicWrappers[f.Sel.Name] != ""
				}
			}
			return !found
		})
		if found {
			s.insert(statement.Pos(), point)
		}
	}
}

// atomicImport returns the name under which a file imports sync/atomic, or "".
func atomicImport(file *ast.File) string {
	for _, spec := range file.Imports {
		switch {
		case spec.Path.Value != `"sync/atomic"`:
		case spec.Name == nil:
			return "atomic"
		case spec.Name.Name != "_cover_atomic_" && spec.Name.Name != "_": // go test -cover adds these
			return spec.Name.Name
		}
	}
	return ""
}

// mustNotYield reports whether a function's directives suggest that its stack must not move.
func mustNotYield(f *ast.FuncDecl) bool {
	return f.Doc != nil && slices.ContainsFunc(f.Doc.List, func(c *ast.Comment) bool {
		return c.Text == "//go:nosplit" || c.Text == "//go:norace"
	})
}
