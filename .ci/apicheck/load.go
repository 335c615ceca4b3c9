package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/types"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"

	"raftsim/.ci/typecheck"
)

// module is the part of a Go module that others can use.
type module struct {
	path     string
	public   map[string]*types.Package
	commands []string
}

// listed is a package as go list describes it.
type listed struct {
	ImportPath, Name string
	GoFiles          []string
	Module           struct{ Path string }
}

// load type-checks the declarations of the public packages of the module in dir.
func load(dir string) (*module, error) {
	all, err := list(dir)
	if err != nil {
		return nil, err
	}
	m := &module{public: map[string]*types.Package{}}
	var public []string
	for _, p := range all {
		m.path = p.Module.Path
		switch {
		case len(p.GoFiles) == 0, isInternal(p.ImportPath):
		case p.Name == "main":
			m.commands = append(m.commands, p.ImportPath)
		default:
			public = append(public, p.ImportPath)
		}
	}
	if len(public) == 0 {
		return m, nil
	}
	loaded, err := typecheck.Config{Dir: dir, GOOS: runtime.GOOS, GOARCH: runtime.GOARCH}.Load(public...)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	for _, path := range public {
		m.public[path] = loaded[path]
	}
	return m, nil
}

func isInternal(path string) bool { return slices.Contains(strings.Split(path, "/"), "internal") }

// list returns the packages of the module in dir.
func list(dir string) ([]listed, error) {
	cmd := exec.Command("go", "list", "-buildvcs=false", "-json=ImportPath,Name,GoFiles,Module", "./...")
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
