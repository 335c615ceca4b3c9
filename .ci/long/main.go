// Long prints the arguments with which `go test` runs the tests that -short skips or shortens, and no others. With
// -native it selects the tests that run native programs, and without it the rest.
//
//	go test $(go run ./.ci/long ./...)
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	native := flag.Bool("native", false, "select the tests that run native programs")
	except := flag.String("except", "", "leave out the package with this import `path`")
	flag.Parse()
	if err := run(flag.Args(), *native, *except); err != nil {
		fmt.Fprintln(os.Stderr, "long:", err)
		os.Exit(1)
	}
}

func run(patterns []string, native bool, except string) error {
	cmd := exec.Command("go", append([]string{"list", "-json=ImportPath,Dir,TestGoFiles,XTestGoFiles"}, patterns...)...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("go list: %w", err)
	}
	var packages, tests []string
	for d := json.NewDecoder(bytes.NewReader(out)); ; {
		var p struct {
			ImportPath, Dir           string
			TestGoFiles, XTestGoFiles []string
		}
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return fmt.Errorf("go list: %w", err)
		}
		var files []*ast.File
		for _, name := range append(p.TestGoFiles, p.XTestGoFiles...) {
			f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			files = append(files, f)
		}
		if found := long(files, native); len(found) > 0 && p.ImportPath != except {
			packages, tests = append(packages, p.ImportPath), append(tests, found...)
		}
	}
	if len(tests) == 0 {
		return errors.New("no test asks for testing.Short")
	}
	slices.Sort(tests)
	fmt.Println("-run", "^("+strings.Join(slices.Compact(tests), "|")+")$", strings.Join(packages, " "))
	return nil
}

// long returns the native tests in these files, or the other tests that depend on -short.
func long(files []*ast.File, native bool) []string {
	natives := callers(files, "nativetest.Require")
	if native {
		return natives
	}
	return slices.DeleteFunc(callers(files, "testing.Short"), func(t string) bool { return slices.Contains(natives, t) })
}

// callers returns the tests that call a function of another package, directly or through helpers in these files.
func callers(files []*ast.File, target string) []string {
	names := map[string][]string{} // what each function names
	for _, f := range files {
		for _, d := range f.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok || fn.Body == nil {
				continue
			}
			ast.Inspect(fn.Body, func(n ast.Node) bool {
				switch n := n.(type) {
				case *ast.SelectorExpr:
					if x, ok := n.X.(*ast.Ident); ok {
						names[fn.Name.Name] = append(names[fn.Name.Name], x.Name+"."+n.Sel.Name)
					}
				case *ast.Ident:
					names[fn.Name.Name] = append(names[fn.Name.Name], n.Name)
				}
				return true
			})
		}
	}
	found := map[string]bool{target: true}
	for more := true; more; {
		more = false
		for fn, named := range names {
			if !found[fn] && slices.ContainsFunc(named, func(name string) bool { return found[name] }) {
				found[fn], more = true, true
			}
		}
	}
	var tests []string
	for fn := range found {
		if (strings.HasPrefix(fn, "Test") || strings.HasPrefix(fn, "Fuzz")) && fn != "TestMain" {
			tests = append(tests, fn)
		}
	}
	slices.Sort(tests)
	return tests
}
