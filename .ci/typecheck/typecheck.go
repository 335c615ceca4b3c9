// Package typecheck type-checks Go packages from source. It generates no code, so it takes seconds where a build with
// a cold cache takes minutes.
package typecheck

import (
	"fmt"
	"go/token"
	"go/types"
	"os"

	"raftsim/internal/util/golist"
)

// Config selects the module and the platform.
type Config struct {
	// Dir is a directory in the module, or "" for the current one.
	Dir          string
	GOOS, GOARCH string
	// Bodies also checks the function bodies of that module. In dependencies, only declarations are checked.
	Bodies bool
}

// Load returns the packages that match the patterns, and their dependencies, by import path.
func (c Config) Load(patterns ...string) (map[string]*types.Package, error) {
	args := []string{"-deps", "-buildvcs=false", "-pgo=off", "-json=ImportPath,Dir,GoFiles,ImportMap,Module"}
	env := append(os.Environ(), "GOOS="+c.GOOS, "GOARCH="+c.GOARCH, "CGO_ENABLED=0")
	all, err := golist.Run(c.Dir, env, append(args, patterns...)...)
	if err != nil {
		return nil, err
	}
	fset := token.NewFileSet()
	loaded := map[string]*types.Package{"unsafe": types.Unsafe}
	for _, p := range all { // dependencies come first
		if p.ImportPath == "unsafe" {
			continue
		}
		if loaded[p.ImportPath], err = c.check(fset, p, loaded); err != nil {
			return nil, err
		}
	}
	return loaded, nil
}

func (c Config) check(fset *token.FileSet, p golist.Package, loaded map[string]*types.Package) (*types.Package, error) {
	files, err := p.Parse(fset, p.GoFiles)
	if err != nil {
		return nil, err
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
