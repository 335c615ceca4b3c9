package lab

import (
	"fmt"
	"go/ast"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// symbol is a top-level name in the package of a directory.
type symbol struct{ dir, name string }

// reduceTester hides the course's tester, except for the helpers and constants that the solution borrows from it.
func (s *Solution) reduceTester(o overlay) {
	used := map[symbol]bool{}
	for _, f := range s.own {
		s.noteSymbols(used, f, f.File)
	}
	kept := map[*file][]ast.Decl{}
	for grown := true; grown; {
		grown = false
		for _, f := range s.course {
			dir := filepath.Dir(f.path)
			needed := func(name string) bool { return used[symbol{dir, name}] && !s.isReplaced(symbol{dir, name}) }
			for _, decl := range f.Decls {
				if !slices.Contains(kept[f], decl) && slices.ContainsFunc(declared(decl), needed) {
					kept[f], grown = append(kept[f], decl), true
					s.noteSymbols(used, f, s.keptPart(decl))
				}
			}
		}
	}
	for _, f := range s.course {
		o[f.path] = ""
		if kept[f] != nil {
			o.addGenerated(filepath.Dir(f.path), filepath.Base(f.path), s.excerpt(f, kept[f]))
		}
	}
}

// isReplaced reports whether the harness has its own version of one of the tester's types.
func (s *Solution) isReplaced(t symbol) bool {
	return t.dir == s.persisterDir &&
		(t.name == "Persister" || t.dir != s.Dir && (t.name == "Clnt" || t.name == "TesterClnt"))
}

// persisterParts returns the declarations of the course's persister, and the imports that only they need. Their file
// cannot be hidden if the student has added methods of the Raft to it.
func (s *Solution) persisterParts(f *file) map[ast.Node]bool {
	if !isPersister(f) || filepath.Dir(f.path) != s.persisterDir {
		return nil
	}
	parts, used := map[ast.Node]bool{}, map[string]bool{".": true}
	for _, decl := range f.Decls {
		switch names := declared(decl); {
		case len(names) == 1 && (names[0] == "Persister" || names[0] == "MakePersister"):
			parts[decl] = true
		case len(names) > 0:
			noteUses(used, decl)
		}
	}
	for _, spec := range f.Imports {
		parts[spec] = !used[s.importName(f, spec)]
	}
	return parts
}

// noteSymbols adds the declarations to which a part of a file may refer.
func (s *Solution) noteSymbols(used map[symbol]bool, f *file, part ast.Node) {
	names, dir := map[string]bool{}, filepath.Dir(f.path)
	noteUses(names, part)
	for _, name := range slices.Sorted(maps.Keys(names)) {
		qualifier, selected, qualified := strings.Cut(name, ".")
		if !qualified {
			used[symbol{dir, name}] = true
			continue
		}
		for _, spec := range f.Imports {
			if s.importName(f, spec) == qualifier {
				used[symbol{s.resolve(dir, importPath(spec)), selected}] = true
			}
		}
	}
}

// importName returns the name under which a file knows a package. The course's packages differ from their directories.
func (s *Solution) importName(f *file, spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	if name := s.packages[s.resolve(filepath.Dir(f.path), importPath(spec))]; name != "" {
		return name
	}
	return path.Base(importPath(spec))
}

// keptPart returns the part of a declaration that [Solution.excerpt] copies.
func (s *Solution) keptPart(decl ast.Decl) ast.Node {
	if d, ok := decl.(*ast.FuncDecl); ok && (s.isClusterMethod(d) || isAnnotation(d)) {
		return d.Type
	}
	return decl
}

// isClusterMethod reports whether a function is a method of the tester's cluster, the type that holds the network.
// Students write debugging helpers for that type. Only a test can call them, so the methods need no bodies.
func (s *Solution) isClusterMethod(d *ast.FuncDecl) bool {
	return contains(s.course, func(t *ast.TypeSpec) bool { return t.Name.Name == receiver(d) && mentions(t, "Network") })
}

func isAnnotation(d *ast.FuncDecl) bool { return strings.Contains(d.Name.Name, "Annotat") }

// excerpt returns a file with only some declarations. The functions that annotate the tester's timeline do nothing.
func (s *Solution) excerpt(f *file, decls []ast.Decl) string {
	var imports, body string
	used := map[string]bool{}
	for _, decl := range decls {
		noteUses(used, s.keptPart(decl))
		switch d, ok := decl.(*ast.FuncDecl); {
		case ok && s.isClusterMethod(d):
			body += f.source(d.Type) + ` { panic("raftsim replaces the tester") }` + "\n"
		case !ok || !isAnnotation(d):
			body += f.source(decl) + "\n"
		case d.Type.Results.NumFields() == 1:
			body += fmt.Sprintf("%s { return *new(%s) }\n", f.source(d.Type), f.source(d.Type.Results.List[0].Type))
		default:
			body += f.source(d.Type) + " {}\n"
		}
	}
	for _, spec := range f.Imports {
		if name := s.importName(f, spec); used[name] {
			imports += fmt.Sprintf("import %s %s\n", name, s.moduleImport(f, spec))
		}
	}
	return "package " + f.Name.Name + "\n" + imports + body
}
