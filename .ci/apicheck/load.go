package main

import (
	"fmt"
	"go/types"
	"runtime"
	"slices"
	"strings"

	"raftsim/.ci/typecheck"
	"raftsim/internal/util/golist"
)

// module is the part of a Go module that others can use.
type module struct {
	path     string
	public   map[string]*types.Package
	commands []string
}

// load type-checks the declarations of the public packages of the module in dir.
func load(dir string) (*module, error) {
	all, err := golist.Run(dir, nil, "-buildvcs=false", "-json=ImportPath,Name,GoFiles,Module", "./...")
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s has no packages", dir)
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
