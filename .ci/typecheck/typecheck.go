// Package typecheck type-checks Go packages from source. It generates no code, so it takes seconds where a build with
// a cold cache takes minutes.
package typecheck

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
)

// Config selects the module and the platform.
type Config struct {
	// Dir is a directory in the module, or "" for the current one.
	Dir          string
	GOOS, GOARCH string
	// Bodies also checks the function bodies of that module. In dependencies, only declarations are checked.
	Bodies bool
}

// listed is a package as go list describes it.
type listed struct {
	ImportPath, Dir string
	GoFiles         []string
	// ImportMap renames the imports that the standard library vendors.
	ImportMap map[string]string
	Module    struct{ Main bool }
}

// Load returns the packages that match the patterns, and their dependencies, by import path.
func (c Config) Load(patterns ...string) (map[string]*types.Package, error) {
	args := []string{"list", "-deps", "-buildvcs=false", "-pgo=off", "-json=ImportPath,Dir,GoFiles,ImportMap,Module"}
	cmd := exec.Command("go", append(args, patterns...)...)
	cmd.Dir, cmd.Stderr = c.Dir, os.Stderr
	cmd.Env = append(cmd.Environ(), "GOOS="+c.GOOS, "GOARCH="+c.GOARCH, "CGO_ENABLED=0")
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	fset := token.NewFileSet()
	loaded := map[string]*types.Package{"unsafe": types.Unsafe}
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); { // dependencies come first
		var p listed
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		if p.ImportPath == "unsafe" {
			continue
		}
		if loaded[p.ImportPath], err = c.check(fset, p, loaded); err != nil {
			return nil, err
		}
	}
	return loaded, nil
}

func (c Config) check(fset *token.FileSet, p listed, loaded map[string]*types.Package) (*types.Package, error) {
	var files []*ast.File
	for _, name := range p.GoFiles {
		f, err := parser.ParseFile(fset, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	conf := types.Config{
		Importer:         importer{loaded, p.ImportMap},
		Sizes:            types.SizesFor("gc", c.GOARCH),
		IgnoreFuncBodies: !c.Bodies || !p.Module.Main,
	}
	return conf.Check(p.ImportPath, fset, files, nil)
}

// importer resolves the imports of one package.
type importer struct {
	loaded  map[string]*types.Package
	renamed map[string]string
}

func (i importer) Import(path string) (*types.Package, error) {
	if vendored, ok := i.renamed[path]; ok {
		path = vendored
	}
	if p := i.loaded[path]; p != nil {
		return p, nil
	}
	return nil, fmt.Errorf("go list did not report %s", path)
}
