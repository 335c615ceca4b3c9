package lab

import (
	"fmt"
	"go/ast"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/model/capability"
)

// unsentFields describes the fields that gob leaves out of some files' messages and commands, as not exported. The
// course's labgob reports them at run time. They are no failure, because a solution may use one only locally.
func (s *Solution) unsentFields(files []*file) (notes []string) {
	seen := map[*ast.TypeSpec]bool{}
	var visit func(from *file, e ast.Node)
	visit = func(from *file, e ast.Node) {
		f, spec := s.findType(from, e)
		if spec == nil || seen[spec] {
			return
		}
		seen[spec] = true
		fields, ok := spec.Type.(*ast.StructType)
		if !ok {
			visit(f, spec.Type)
			return
		}
		for _, field := range fields.Fields.List {
			if len(field.Names) == 0 || slices.ContainsFunc(field.Names, (*ast.Ident).IsExported) {
				visit(f, field.Type)
			}
			for _, name := range field.Names {
				if !name.IsExported() && name.Name != "_" && !isLocalOnly(field.Type) {
					line := 1 + strings.Count(f.between(f.FileStart, name.Pos()), "\n")
					notes = append(notes, fmt.Sprintf("%s:%d: %s.%s is never sent, because its name is in lower case",
						filepath.Base(f.path), line, spec.Name.Name, name.Name))
				}
			}
		}
	}
	for _, f := range files {
		for _, e := range s.encodedTypes(f) {
			visit(f, e)
		}
	}
	return notes
}

// hasUnsentMessageFields reports whether a message of the Raft itself has such a field.
func (s *Solution) hasUnsentMessageFields() bool {
	inOtherPackage := func(f *file) bool { return filepath.Dir(f.path) != s.Dir }
	return s.unsentFields(slices.DeleteFunc(slices.Clone(s.own), inOtherPackage)) != nil
}

// adviseExporting replaces the advice for missing fields, because naming a field that is never sent cannot help.
func adviseExporting(c *capability.Set) {
	for _, gaps := range []map[string]capability.Gap{c.WireRules, c.WireChecks} {
		for _, name := range slices.Sorted(maps.Keys(gaps)) {
			if gap := gaps[name]; gap.Remedy != "" {
				gap.Remedy = "begin each field of a message with a capital letter, so that it is sent"
				gaps[name] = gap
			}
		}
	}
}

// encodedTypes returns the parameter types of a file's RPC handlers, and the types that it registers with gob.
func (s *Solution) encodedTypes(f *file) (types []ast.Expr) {
	for node := range ast.Preorder(f.File) {
		switch n := node.(type) {
		case *ast.FuncDecl:
			names := func(l *ast.BasicLit) bool { return strings.HasSuffix(l.Value, "."+n.Name.Name+`"`) }
			if n.Recv != nil && n.Name.IsExported() && n.Type.Params.NumFields() == 2 && contains(s.own, names) {
				for _, parameter := range n.Type.Params.List {
					types = append(types, parameter.Type)
				}
			}
		case *ast.CallExpr:
			if strings.HasSuffix(f.source(n.Fun), "gob.Register") && len(n.Args) == 1 {
				types = append(types, n.Args[0])
			}
		}
	}
	return types
}

// findType returns the student's declaration of the type that an expression names, or of the type of its elements.
func (s *Solution) findType(from *file, e ast.Node) (*file, *ast.TypeSpec) {
	var name, pkg string
	switch e := e.(type) {
	case *ast.StarExpr:
		return s.findType(from, e.X)
	case *ast.UnaryExpr:
		return s.findType(from, e.X)
	case *ast.CompositeLit:
		return s.findType(from, e.Type)
	case *ast.ArrayType:
		return s.findType(from, e.Elt)
	case *ast.MapType:
		return s.findType(from, e.Value)
	case *ast.SelectorExpr:
		name, pkg = e.Sel.Name, from.source(e.X)
	case *ast.Ident:
		name, pkg = e.Name, from.Name.Name
	}
	for _, f := range s.own {
		if f.Name.Name == pkg && f.declares(name) {
			return f, find(f.File, func(t *ast.TypeSpec) bool { return t.Name.Name == name })
		}
	}
	return nil, nil
}

// isLocalOnly reports whether a type is one that no message can carry, so that its field cannot be meant to be sent.
func isLocalOnly(e ast.Expr) bool {
	switch e.(type) {
	case *ast.ChanType, *ast.FuncType:
		return true
	}
	return mentions(e, "sync")
}
