package mutation

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/util/golist"
)

// relink makes the mutant of what the Go tool has compiled of the shipped core: the altered packages are compiled, and linked
// with all others as they are. A whole build would compile what imports them again, and get the same, as long as the
// altered packages show the same to those that import them. Where they do not, since a type is another or a function that is copied
// into its callers, the linker refuses: every package has in it a sum of what it has seen of each that it imports.
// The error is that, or why it was not tried; a whole build may work then.
func (w *workshop) relink(ctx context.Context, made string) error {
	if err := w.usual(ctx); err != nil {
		return err
	}
	packages, err := w.compiled(ctx, w.query, "-deps", w.main())
	if err != nil {
		return err
	}
	overlay, err := w.overlay()
	if err != nil {
		return err
	}
	dirs := map[string]bool{}
	for file := range w.mutated {
		dirs["./"+path.Dir(file)] = true
	}
	args := append([]string{"-overlay", overlay}, slices.Sorted(maps.Keys(dirs))...)
	altered, err := w.compiled(ctx, w.goOutput, args...)
	if err != nil {
		return err
	}
	for _, a := range altered {
		k := slices.IndexFunc(packages, func(p golist.Package) bool { return p.ImportPath == a.ImportPath })
		if k < 0 {
			return fmt.Errorf("%s is not a dependency of %s", a.ImportPath, w.main())
		}
		packages[k].Export = a.Export
	}
	config, err := linkConfig(packages)
	if err != nil {
		return err
	}
	at := filepath.Join(w.dir, "importcfg.link")
	if err := os.WriteFile(at, config, 0o666); err != nil {
		return err
	}
	program := packages[len(packages)-1] // what is imported comes first
	_, err = w.goOutput(ctx, "tool", "link", "-o", made, "-importcfg", at, "-buildmode=exe", "-s", "-w", "-X", w.named(), program.Export)
	return err
}

// relinkEitherForm relinks the mutant as it is written, or else in the form of [workshop.withOldBodies].
func (w *workshop) relinkEitherForm(ctx context.Context, made string) error {
	if err := w.relink(ctx, made); err == nil || len(w.mutant.Edits) == 0 {
		return err
	}
	padded, err := w.withOldBodies()
	if err != nil {
		return err
	}
	return padded.relink(ctx, made)
}

// harmless lists the flags in GOFLAGS that do not alter how a program is linked. Only go test reads the last ones.
var harmless = []string{
	"mod", "modcacherw", "buildvcs", "pgo", "p", "trimpath",
	"vet", "count", "timeout", "short", "run", "skip", "failfast", "parallel", "shuffle", "cpu", "fullpath", "artifacts",
}

// usual refuses surroundings in which the Go tool may link in another way than relink does.
func (w *workshop) usual(ctx context.Context) error {
	out, err := w.query(ctx, "env", "-json", "GOOS", "GOARCH", "GOFLAGS", "GOEXPERIMENT")
	if err != nil {
		return err
	}
	var env struct{ GOOS, GOARCH, GOFLAGS, GOEXPERIMENT string }
	if err := json.Unmarshal(out, &env); err != nil {
		return fmt.Errorf("go env: %w", err)
	}
	if env.GOOS != "linux" || runtime.GOOS != "linux" || env.GOARCH != runtime.GOARCH || env.GOEXPERIMENT != "" {
		return fmt.Errorf("cannot relink with %+v", env)
	}
	for _, f := range strings.Fields(env.GOFLAGS) {
		if name, _, _ := strings.Cut(strings.TrimLeft(f, "-"), "="); !slices.Contains(harmless, name) {
			return fmt.Errorf("cannot relink with %s in GOFLAGS", f)
		}
	}
	return nil
}

// compiled has packages compiled the way a whole build does it.
func (w *workshop) compiled(
	ctx context.Context, goTool func(context.Context, ...string) ([]byte, error), args ...string,
) ([]golist.Package, error) {
	out, err := goTool(ctx, slices.Concat(
		[]string{"list", "-export", "-json=ImportPath,Export,DefaultGODEBUG,Standard,CgoFiles"}, w.flags(), args)...)
	if err != nil {
		return nil, err
	}
	return golist.Decode(out)
}

// linkConfig tells the linker where packages are, and what the program knows of its build.
func linkConfig(packages []golist.Package) ([]byte, error) {
	var config bytes.Buffer
	fmt.Fprintf(&config, "modinfo %s\n", strconv.Quote(buildInfo()))
	for _, p := range packages {
		// Those of the standard library are linked like any other; for others a C compiler may be asked.
		if len(p.CgoFiles) > 0 && !p.Standard || p.DefaultGODEBUG != "" {
			return nil, fmt.Errorf("%s needs special linker settings", p.ImportPath)
		}
		if p.Export != "" { // unsafe has nothing
			fmt.Fprintf(&config, "packagefile %s=%s\n", p.ImportPath, p.Export)
		}
	}
	return config.Bytes(), nil
}

// The Go tool puts these around what a program knows of its build; debug.ReadBuildInfo takes them off.
const (
	buildInfoBegins = "3077af0c9274080241e1c107e6d618e6"
	buildInfoEnds   = "f932433186182072008242104116d8f2"
)

// buildInfo has as much as raftsim asks for.
func buildInfo() string {
	begins, _ := hex.DecodeString(buildInfoBegins)
	ends, _ := hex.DecodeString(buildInfoEnds)
	info := debug.BuildInfo{Path: path.Join(module, command), Main: debug.Module{Path: module, Version: "(devel)"}}
	return string(begins) + info.String() + string(ends)
}
