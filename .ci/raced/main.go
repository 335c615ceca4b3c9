// Raced prints the packages whose tests run under the race detector: those that start goroutines, with their
// integration tests. If such a package has no tests, the nearest importers that have tests are added.
//
//	go test -race $(go run ./.ci/raced ./...)
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

type goPackage struct {
	ImportPath, Dir                             string
	GoFiles, TestGoFiles, XTestGoFiles, Imports []string
}

func main() {
	log.SetFlags(0)
	paths, err := raced(os.Args[1:]...)
	if err != nil {
		log.Fatal("raced: ", err)
	}
	fmt.Println(strings.Join(paths, "\n"))
}

func raced(patterns ...string) ([]string, error) {
	all, err := list(patterns)
	if err != nil {
		return nil, err
	}
	chosen := map[string]bool{}
	for _, p := range all {
		for _, name := range p.GoFiles {
			f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				return nil, err
			}
			if startsGoroutine(f) {
				choose(p, all, chosen)
			}
		}
	}
	return slices.Sorted(maps.Keys(chosen)), nil
}

func list(patterns []string) (all []goPackage, err error) {
	const fields = "-json=ImportPath,Dir,GoFiles,TestGoFiles,XTestGoFiles,Imports"
	cmd := exec.Command("go", append([]string{"list", fields}, patterns...)...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var p goPackage
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		all = append(all, p)
	}
	return all, nil
}

// choose adds p and the packages that test it.
func choose(p goPackage, all []goPackage, chosen map[string]bool) {
	if chosen[p.ImportPath] {
		return
	}
	chosen[p.ImportPath] = true
	untested := len(p.TestGoFiles)+len(p.XTestGoFiles) == 0
	for _, other := range all {
		if other.ImportPath == p.ImportPath+"/integration" || untested && slices.Contains(other.Imports, p.ImportPath) {
			choose(other, all, chosen)
		}
	}
}

// startsGoroutine reports whether a file has a go statement, or calls a function like WaitGroup.Go or time.AfterFunc.
func startsGoroutine(f *ast.File) bool {
	for n := range ast.Preorder(f) {
		switch n := n.(type) {
		case *ast.GoStmt:
			return true
		case *ast.CallExpr:
			if called, ok := n.Fun.(*ast.SelectorExpr); ok && (called.Sel.Name == "Go" || called.Sel.Name == "AfterFunc") {
				return true
			}
		}
	}
	return false
}
