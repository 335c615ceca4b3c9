// Package golist reads the output of go list -json.
package golist

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"path/filepath"
)

// Package has the fields that `go help list` describes. Only those that the flag -json names are set.
type Package struct {
	ImportPath, Name, Dir, Export, DefaultGODEBUG string
	Standard, DepOnly                             bool

	GoFiles, CgoFiles, SFiles, EmbedFiles     []string
	IgnoredGoFiles, TestGoFiles, XTestGoFiles []string

	Imports []string
	// ImportMap renames the imports that the standard library vendors.
	ImportMap map[string]string
	// Module is zero in the standard library.
	Module Module
	Error  *struct{ Err string }
}

// Module is the module of a package.
type Module struct {
	Path, Version, Dir, GoMod string
	Main                      bool
	Replace                   *Module
}

// Local reports whether the module is a directory of the user's.
func (m Module) Local() bool { return m.Main || m.Replace != nil && m.Replace.Version == "" }

// Cached reports whether the module is in the module cache. A vendored one has no directory.
func (m Module) Cached() bool { return !m.Local() && m.Dir != "" }

// Run runs go list in a directory, or in the current one for "". If env is nil, it inherits the environment.
func Run(dir string, env []string, args ...string) ([]Package, error) {
	var stderr bytes.Buffer
	cmd := exec.Command("go", append([]string{"list"}, args...)...)
	cmd.Dir, cmd.Env, cmd.Stderr = dir, env, &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list in %s: %w\n%s", filepath.Clean(dir), err, &stderr)
	}
	return Decode(out)
}

// Decode returns the packages in the order of the output. With -deps, dependencies come first.
func Decode(out []byte) (all []Package, err error) {
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var p Package
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		all = append(all, p)
	}
	return all, nil
}

// Parse parses some of the package's files, without their comments.
func (p *Package) Parse(fset *token.FileSet, names []string) (files []*ast.File, err error) {
	for _, name := range names {
		f, err := parser.ParseFile(fset, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	return files, nil
}
