// Package mainfiles finds the source of the running program. A build from file names, as by "go run main.go", records
// neither a package nor those names.
package mainfiles

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"runtime"
	"slices"
)

// Package is the import path that the go command gives to named files.
const Package = "command-line-arguments"

// Main returns the absolute path of the file with the main function, or "" if it cannot be found. Call it on the main
// goroutine. With -trimpath, only a named file in the current directory is found.
func Main() string {
	for depth := 0; ; depth++ {
		pc, file, _, ok := runtime.Caller(depth)
		if !ok {
			return ""
		}
		if runtime.FuncForPC(pc).Name() != "main.main" {
			continue
		}
		file, err := filepath.Abs(file)
		if err != nil {
			return ""
		}
		if _, err := os.Stat(file); err != nil {
			return ""
		}
		return file
	}
}

// Of returns the files of the program with a main file, that file first. They are the files of its package, except
// other programs. A file that a build constraint excludes from the package stands alone.
func Of(main string) []string {
	files, dir := []string{main}, filepath.Dir(main)
	pkg, err := build.ImportDir(dir, 0)
	if err != nil || !slices.Contains(pkg.GoFiles, filepath.Base(main)) {
		return files
	}
	for _, name := range pkg.GoFiles {
		if file := filepath.Join(dir, name); isHelper(file) {
			files = append(files, file)
		}
	}
	return files
}

// isHelper reports whether a file is valid Go without a main function.
func isHelper(file string) bool {
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
	return err == nil && !slices.ContainsFunc(parsed.Decls, func(d ast.Decl) bool {
		f, ok := d.(*ast.FuncDecl)
		return ok && f.Recv == nil && f.Name.Name == "main"
	})
}
