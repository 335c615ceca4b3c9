package lab

import (
	"errors"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// file is a parsed source file.
type file struct {
	*ast.File
	path, text string
}

// parseDir returns the files of a package for Linux, without its tests. After a syntax error, they are partial.
func parseDir(dir string) (files []*file, err error) {
	entries, err := os.ReadDir(dir)
	target := build.Default
	target.GOOS = "linux"
	for _, entry := range entries {
		name := entry.Name()
		if entry.IsDir() || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		if match, err := target.MatchFile(dir, name); err == nil && !match {
			continue
		}
		path := filepath.Join(dir, name)
		text, readErr := os.ReadFile(path)
		if readErr != nil {
			return files, readErr
		}
		syntax, parseErr := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
		files, err = append(files, &file{syntax, path, string(text)}), errors.Join(err, parseErr)
	}
	return files, err
}

func (f *file) source(n ast.Node) string { return f.between(n.Pos(), n.End()) }

func (f *file) between(from, to token.Pos) string { return f.text[from-f.FileStart : to-f.FileStart] }

func importPath(spec *ast.ImportSpec) string { return strings.Trim(spec.Path.Value, "\"`") }

// find returns the first matching node of a type, or nil.
func find[T ast.Node](root ast.Node, match func(T) bool) (none T) {
	for node := range ast.Preorder(root) {
		if n, ok := node.(T); ok && match(n) {
			return n
		}
	}
	return none
}

func contains[T interface {
	ast.Node
	comparable
}](files []*file, match func(T) bool) bool {
	var none T
	return slices.ContainsFunc(files, func(f *file) bool { return find(f.File, match) != none })
}

// receiver returns the name of a method's type, or "".
func receiver(f *ast.FuncDecl) string {
	if f.Recv.NumFields() > 0 {
		if name := find(f.Recv.List[0].Type, func(*ast.Ident) bool { return true }); name != nil {
			return name.Name
		}
	}
	return ""
}

// declared returns the names that a declaration adds to its package. A method counts as a part of its type.
func declared(decl ast.Decl) (names []string) {
	switch d := decl.(type) {
	case *ast.FuncDecl:
		if d.Recv != nil {
			return []string{receiver(d)}
		}
		return []string{d.Name.Name}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch s := spec.(type) {
			case *ast.TypeSpec:
				names = append(names, s.Name.Name)
			case *ast.ValueSpec:
				for _, name := range s.Names {
					names = append(names, name.Name)
				}
			}
		}
	}
	return names
}

func (f *file) declares(name string) bool {
	return slices.ContainsFunc(f.Decls, func(d ast.Decl) bool { return slices.Contains(declared(d), name) })
}
