package lab

import (
	"cmp"
	"embed"
	"fmt"
	"go/ast"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/model/capability"
)

//go:embed _guest/*.go
var guest embed.FS

// mainPackage is a directory that exists only in the overlay.
const mainPackage = "raftsimlab"

// overlay maps paths to the text that the compiler sees instead. An empty text hides a file.
type overlay map[string]string

// addGenerated adds a file that is not the student's. Source lines and coverage leave out files with this suffix.
func (o overlay) addGenerated(dir, name, text string) {
	o[filepath.Join(dir, strings.TrimSuffix(name, ".go")+"_gen.go")] = text
}

func (s *Solution) overlay() (overlay, error) {
	o := overlay{}
	if s.goMod == "" || !contains(s.own, s.isDependency) {
		// The requirements of the tester and of other labs need not be downloaded. GOPATH mode has the language of
		// Go 1.21, in which the iterations of a loop share its variables.
		version := cmp.Or(goLine.FindString(s.goMod), "go 1.21")
		o[filepath.Join(s.Root, "go.mod")] = "module " + s.module + "\n" + version + "\n"
	}
	for _, f := range s.own {
		if text := s.adapt(f); text != f.text {
			o[f.path] = text
		}
	}
	for _, f := range s.codec {
		o[f.path] = ""
		o.addGenerated(filepath.Dir(f.path), filepath.Base(f.path), s.adapt(f))
	}
	s.reduceTester(o)
	network, err := fs.Glob(os.DirFS(s.rpcDir), "*.go")
	if err != nil {
		return nil, err
	}
	for _, name := range network {
		o[filepath.Join(s.rpcDir, name)] = ""
	}
	return o, s.addHarness(o)
}

func (s *Solution) addHarness(o overlay) error {
	mainDir := filepath.Join(s.Root, mainPackage)
	o.addGenerated(mainDir, "solution.go", fmt.Sprintf(
		"package main\n\nconst module, takesSnapshots, installsConditionally = %q, %v, %v\n",
		s.module, !s.lacks(capability.PartSnapshots), s.installsConditionally()))
	type placement struct{ name, dir, pkg string }
	places := []placement{
		{"rpc", s.rpcDir, "labrpc"},
		{"persister", s.persisterDir, s.course[slices.IndexFunc(s.course, isPersister)].Name.Name},
	}
	for _, name := range []string{"main", "store", "disk", "watchdog"} {
		places = append(places, placement{name, mainDir, "main"})
	}
	for _, f := range slices.Concat(s.own, s.codec) {
		places = append(places, placement{"pace", filepath.Dir(f.path), f.Name.Name})
	}
	for _, p := range places {
		text, err := guest.ReadFile("_guest/" + p.name + ".go")
		if err != nil {
			return err
		}
		names := strings.NewReplacer("\npackage "+p.name, "\npackage "+p.pkg, "LAB/raft", s.importPathOf(s.Dir),
			"LAB/labrpc", s.importPathOf(s.rpcDir), "LAB/persister", s.importPathOf(s.persisterDir))
		// The constraint raises the language version of this file alone.
		o.addGenerated(p.dir, "raftsim_"+p.name, "//go:build go1.23\n\n"+names.Replace(string(text)))
	}
	return nil
}

// adapt returns a file's text with a module's import paths, and with its loops paced. Line numbers stay the same.
func (s *Solution) adapt(f *file) string {
	var text strings.Builder
	done := f.FileStart
	replace := func(from, to token.Pos, with string) {
		if from >= done { // otherwise it is a loop inside the condition of another
			lost := strings.Count(f.between(from, to), "\n") - strings.Count(with, "\n")
			text.WriteString(f.between(done, from) + strings.Repeat("\n", lost) + with)
			done = to
		}
	}
	for _, spec := range f.Imports {
		replace(spec.Path.Pos(), spec.Path.End(), s.moduleImport(f, spec))
	}
	for node := range ast.Preorder(f.File) {
		if loop, ok := node.(*ast.ForStmt); ok && loop.Init == nil && loop.Post == nil {
			condition := ""
			if loop.Cond != nil {
				condition = f.source(loop.Cond)
			}
			replace(loop.For, loop.Body.Lbrace, "for raftsimTurn := raftsimPace(); "+condition+"; raftsimTurn() ")
		}
	}
	return text.String() + f.between(done, f.FileEnd)
}

func (s *Solution) moduleImport(f *file, spec *ast.ImportSpec) string {
	if dir := s.resolve(filepath.Dir(f.path), importPath(spec)); dir != "" {
		return strconv.Quote(s.importPathOf(dir))
	}
	return spec.Path.Value
}

// reduceTester hides the course's tester, except for the helpers and constants that the solution borrows from it.
func (s *Solution) reduceTester(o overlay) {
	used := map[string]bool{}
	for _, f := range s.own {
		noteUses(used, f.File)
	}
	kept := map[*file][]ast.Decl{}
	for grown := true; grown; {
		grown = false
		for _, f := range s.course {
			qualifier := ""
			if filepath.Dir(f.path) != s.Dir {
				qualifier = f.Name.Name + "."
			}
			needed := func(name string) bool { return name != "Persister" && used[qualifier+name] }
			for _, decl := range f.Decls {
				if !slices.Contains(kept[f], decl) && slices.ContainsFunc(declared(decl), needed) {
					kept[f], grown = append(kept[f], decl), true
					if method := s.clusterMethod(decl); method != nil {
						noteUses(used, method.Type)
					} else {
						noteUses(used, decl)
					}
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

// clusterMethod returns a declaration if it is a method of the tester's cluster, the type that holds the network.
// Students write debugging helpers for that type. Only a test can call them, so the methods need no bodies.
func (s *Solution) clusterMethod(decl ast.Decl) *ast.FuncDecl {
	d, ok := decl.(*ast.FuncDecl)
	isCluster := func(t *ast.TypeSpec) bool { return t.Name.Name == receiver(d) && mentions(t, "Network") }
	if !ok || !contains(s.course, isCluster) {
		return nil
	}
	return d
}

// excerpt returns a file with only some declarations. The functions that annotate the tester's timeline do nothing.
func (s *Solution) excerpt(f *file, decls []ast.Decl) string {
	var imports, body string
	used := map[string]bool{}
	for _, decl := range decls {
		d, ok := decl.(*ast.FuncDecl)
		switch {
		case s.clusterMethod(decl) != nil:
			body += f.source(d.Type) + ` { panic("raftsim replaces the tester") }` + "\n"
			noteUses(used, d.Type)
		case !ok || !strings.Contains(d.Name.Name, "Annotat"):
			body += f.source(decl) + "\n"
			noteUses(used, decl)
		case d.Type.Results.NumFields() == 1:
			body += fmt.Sprintf("%s { return *new(%s) }\n", f.source(d.Type), f.source(d.Type.Results.List[0].Type))
		default:
			body += f.source(d.Type) + " {}\n"
		}
	}
	for _, spec := range f.Imports {
		name := path.Base(importPath(spec))
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if used[name] {
			imports += fmt.Sprintf("import %s %s\n", name, s.moduleImport(f, spec))
		}
	}
	return "package " + f.Name.Name + "\n" + imports + body
}
