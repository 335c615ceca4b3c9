// Aliases generates the packages that keep released import paths working. Run it in the module's root directory.
//
// It reads the declarations from the release itself. A new exported name in an internal package therefore never
// becomes public, and a changed signature no longer compiles.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const module = "raftsim/"

func main() {
	for _, m := range moves {
		if err := generate(m); err != nil {
			fmt.Fprintf(os.Stderr, "aliases: %s: %v\n", m.from, err)
			os.Exit(1)
		}
	}
}

func generate(m move) error {
	fset := token.NewFileSet()
	files, err := releasedFiles(fset, m.from)
	if err != nil {
		return err
	}
	source, err := aliasSource(fset, m, files)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(m.from, 0o777); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(m.from, "aliases.go"), source, 0o666)
}

// releasedFiles parses the non-test Go files that a directory had in the release.
func releasedFiles(fset *token.FileSet, dir string) ([]*ast.File, error) {
	names, err := exec.Command("git", "ls-tree", "--name-only", release, dir+"/").Output()
	if err != nil {
		return nil, fmt.Errorf("cannot list commit %s; in a shallow clone, run git fetch --unshallow: %w", release, err)
	}
	var files []*ast.File
	for name := range strings.FieldsSeq(string(names)) {
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := exec.Command("git", "show", release+":"+name).Output()
		if err != nil {
			return nil, fmt.Errorf("git show %s: %w", name, err)
		}
		file, err := parser.ParseFile(fset, name, text, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}
