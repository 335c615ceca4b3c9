package rebuild

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/explain/gotrace"
	"raftsim/internal/util/golist"
)

//go:embed delve.star
var delveScript string

// Delve builds the target in the directory work, without optimizations in the subject's code. It returns the command
// that starts Delve and stops at the subject's first function in the event q.Until. Unless q.Fingerprint is 0, it first
// verifies that the build repeats the run.
func (t Target) Delve(ctx context.Context, work string, q gotrace.Request) (*exec.Cmd, error) {
	dlv, err := exec.LookPath("dlv")
	if err != nil {
		return nil, errors.New("dlv is not in PATH; install it with go install github.com/go-delve/delve/cmd/dlv@latest")
	}
	packages, err := t.list(ctx)
	if err != nil {
		return nil, err
	}
	var flags, symbols []string
	for _, p := range packages {
		if t.probes(p) {
			flags, symbols = append(flags, "-gcflags="+p.ImportPath+"=-N -l"), append(symbols, symbolPattern(p))
		}
	}
	files := Overlay{}
	for _, name := range slices.Sorted(maps.Keys(t.Edits)) {
		files[filepath.Join(t.Dir, name)] = t.Edits[name]
	}
	binary, err := t.build(ctx, work, files, flags...)
	if err != nil {
		return nil, fmt.Errorf("the build failed: %w", err)
	}
	if q.Fingerprint != 0 {
		trace, err := t.ask(ctx, work, binary, q)
		if err != nil {
			return nil, fmt.Errorf("the build did not repeat the run: %w", err)
		}
		if trace.Fingerprint != q.Fingerprint {
			return nil, gotrace.ErrDiffers
		}
	}
	constants := fmt.Sprintf("BEGINS = %q\nENDS = %q\nNODE_RUNS = %q\nFUNCTIONS = %q\nSOURCES = [%s]\n",
		gotrace.Begins, gotrace.Ends, gotrace.NodeRuns, `/^(`+strings.Join(symbols, "|")+`)\./`,
		sourceRules(packages, files.copies(work)))
	script, commands := filepath.Join(work, "stop.star"), filepath.Join(work, "commands")
	env, err := gotrace.Prepare(work, q)
	err = errors.Join(err, os.WriteFile(script, []byte(constants+delveScript), 0o600),
		os.WriteFile(commands, []byte("source "+script+"\n"), 0o600))
	// Ctrl-C cancels ctx, but must only pause the debugged program.
	cmd := exec.Command(dlv, "exec", "--allow-non-terminal-interactive", "--init", commands, binary)
	cmd.Env = append(os.Environ(), env)
	return cmd, err
}

// symbolPattern matches the package's name in the linker's symbols, within Delve's /regexp/ syntax.
func symbolPattern(p golist.Package) string {
	if p.Name == "main" {
		return p.Name
	}
	dir, name := path.Split(p.ImportPath)
	return strings.ReplaceAll(regexp.QuoteMeta(dir+strings.ReplaceAll(name, ".", "%2e")), "/", `\/`)
}

// sourceRules returns Starlark pairs that lead Delve from a recorded path to the source. It needs them for the copies
// in an overlay, and for a build with -trimpath. The first rule that matches applies.
func sourceRules(packages []golist.Package, copies map[string]string) string {
	var files, dirs []string
	rule := func(recorded, path string) string {
		return fmt.Sprintf("(%q, %q)", strconv.Quote(recorded), strconv.Quote(path))
	}
	for _, p := range packages {
		trimmed := p.Module.Path
		if p.Module.Version != "" {
			trimmed += "@" + p.Module.Version
		}
		if p.Module.Dir != "" {
			dirs = append(dirs, rule(trimmed, p.Module.Dir))
		}
		for _, name := range p.GoFiles {
			if file := filepath.Join(p.Dir, name); copies[file] != "" {
				files = append(files, rule(file, copies[file]), rule(path.Join(p.ImportPath, name), copies[file]))
			}
		}
	}
	slices.Sort(dirs)
	return strings.Join(append(files, slices.Compact(dirs)...), ", ")
}
