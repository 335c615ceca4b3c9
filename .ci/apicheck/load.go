package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// module is the part of a Go module that others can use.
type module struct {
	path     string
	public   map[string]*types.Package
	commands []string
}

// listed is a package as go list describes it.
type listed struct {
	ImportPath, Name, Export string
	GoFiles                  []string
	Module                   struct{ Path string }
}

// load compiles the public packages of the module in dir.
func load(dir string, flags ...string) (*module, error) {
	all, err := list(dir, "./...")
	if err != nil {
		return nil, err
	}
	m := &module{public: map[string]*types.Package{}}
	var public []string
	for _, p := range all {
		m.path = p.Module.Path
		switch {
		case len(p.GoFiles) == 0, slices.Contains(strings.Split(p.ImportPath, "/"), "internal"):
		case p.Name == "main":
			m.commands = append(m.commands, p.ImportPath)
		default:
			public = append(public, p.ImportPath)
		}
	}
	if len(public) == 0 {
		return m, nil
	}
	compiled, err := list(dir, slices.Concat(flags, []string{"-deps", "-export"}, public)...)
	if err != nil {
		return nil, err
	}
	exports := map[string]string{}
	for _, p := range compiled {
		exports[p.ImportPath] = p.Export
	}
	imports := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exports[path])
	})
	for _, path := range public {
		if m.public[path], err = imports.Import(path); err != nil {
			return nil, err
		}
	}
	return m, nil
}

func list(dir string, args ...string) ([]listed, error) {
	args = append([]string{"list", "-buildvcs=false", "-json=ImportPath,Name,Export,GoFiles,Module"}, args...)
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list in %s: %w", dir, err)
	}
	var all []listed
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var p listed
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list in %s: %w", dir, err)
		}
		all = append(all, p)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s has no packages", dir)
	}
	return all, nil
}
