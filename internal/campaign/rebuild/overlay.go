package rebuild

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/modfile"

	"raftsim/internal/util/golist"
	"raftsim/internal/util/goprobe"
	"raftsim/internal/util/mainfiles"
)

// module is raftsim's own module.
const module = "raftsim"

// declarationsFile is added to each package with probes.
const declarationsFile = "raftsim_probes.go"

// Overlay holds the files that a build sees instead of those on disk, by their absolute paths.
type Overlay map[string][]byte

// copies returns the path in a directory at which each file is stored. A file keeps its name, for a debugger.
func (o Overlay) copies(dir string) map[string]string {
	paths := map[string]string{}
	for i, name := range slices.Sorted(maps.Keys(o)) {
		paths[name] = filepath.Join(dir, strconv.Itoa(i), filepath.Base(name))
	}
	return paths
}

// write stores the files in a directory, and returns the argument of -overlay.
func (o Overlay) write(dir string) (string, error) {
	replace := o.copies(dir)
	for _, name := range slices.Sorted(maps.Keys(o)) {
		if err := os.MkdirAll(filepath.Dir(replace[name]), 0o700); err != nil {
			return "", err
		}
		if err := os.WriteFile(replace[name], o[name], 0o600); err != nil {
			return "", err
		}
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	name := filepath.Join(dir, "overlay.json")
	return name, os.WriteFile(name, text, 0o600)
}

func within(pkg, parent string) bool { return strings.HasPrefix(pkg+"/", parent+"/") }

// probes reports whether a package is part of the subject.
func (t Target) probes(p golist.Package) bool {
	switch name := strings.ToLower(p.Module.Path); {
	case t.BuiltIn:
		return within(p.ImportPath, "raftsim/raft")
	case p.Module.Path == module:
		return within(p.ImportPath, "raftsim/scenarios/subjects") || strings.TrimSuffix(p.ImportPath, "_test") == t.Package
	default:
		return p.Module.Local() || strings.Contains(name, "raft") || strings.Contains(name, "dragonboat")
	}
}

// list returns the target's packages outside the standard library. A tested package may appear twice.
func (t Target) list(ctx context.Context) (packages []golist.Package, err error) {
	const fields = "-json=ImportPath,Name,Dir,GoFiles,EmbedFiles,Module"
	out, err := t.goCommand(ctx, "list", "-deps", "-test="+strconv.FormatBool(t.Test), fields)
	if err != nil {
		return nil, fmt.Errorf("the source of %s cannot be loaded; replay within its module (%w)", t.Package, err)
	}
	all, err := golist.Decode(out)
	if err != nil {
		return nil, err
	}
	for _, p := range all {
		p.ImportPath, _, _ = strings.Cut(p.ImportPath, " [")
		if p.ImportPath == mainfiles.Package { // go list puts named files in no module
			out, err := t.runGo(ctx, "env", "GOMOD")
			if err != nil {
				return nil, fmt.Errorf("the module of %s cannot be found: %w", p.Dir, err)
			}
			goMod := strings.TrimSpace(string(out))
			p.Module = golist.Module{Path: p.ImportPath, Dir: filepath.Dir(goMod), GoMod: goMod, Main: true}
		}
		if p.Module.Path != "" && !strings.HasSuffix(p.ImportPath, ".test") {
			packages = append(packages, p)
		}
	}
	return packages, nil
}

// Instrument returns the sites in the subject's code, and the files that have their probes.
func (t Target) Instrument(ctx context.Context) (*goprobe.Program, Overlay, error) {
	packages, err := t.list(ctx)
	if err != nil {
		return nil, nil, err
	}
	program, files, cached := &goprobe.Program{}, Overlay{}, map[string]golist.Module{}
	for _, p := range packages {
		if !t.probes(p) {
			continue
		}
		if err := t.instrument(p, program, files); err != nil {
			return nil, nil, fmt.Errorf("a source file cannot be read: %w", err)
		}
		if p.Module.Cached() {
			cached[p.Module.Path] = p.Module
		}
	}
	for _, name := range slices.Sorted(maps.Keys(cached)) {
		if err := files.relocate(cached[name], packages); err != nil {
			return nil, nil, fmt.Errorf("the module %s cannot get probes: %w", name, err)
		}
	}
	return program, files, nil
}

func (t Target) instrument(p golist.Package, program *goprobe.Program, files Overlay) (err error) {
	declarations := declarationsFile
	if strings.HasSuffix(p.Name, "_test") {
		declarations = "raftsim_probes_test.go"
	}
	files[filepath.Join(p.Dir, declarations)] = goprobe.Declarations(p.Name)
	for _, name := range p.GoFiles {
		f := goprobe.File{Name: path.Join(strings.TrimSuffix(p.ImportPath, "_test"), name), Path: filepath.Join(p.Dir, name)}
		f.Name = strings.TrimPrefix(f.Name, mainfiles.Package+"/")
		if files[f.Path] != nil {
			continue
		}
		f.Text = t.Edits[strings.TrimPrefix(f.Name, p.Module.Path+"/")]
		if f.Text == nil {
			if f.Text, err = os.ReadFile(f.Path); err != nil {
				return err
			}
		}
		if files[f.Path], err = program.Instrument(f); err != nil {
			return err
		}
	}
	return nil
}

// relocate replaces a module by a directory that exists only in the overlay, because the go command refuses overlays
// in its module cache.
func (o Overlay) relocate(m golist.Module, packages []golist.Package) (err error) {
	main := packages[len(packages)-1].Module
	if !main.Main {
		return errors.New("the program is not part of the current module")
	}
	needed := []string{main.GoMod}
	for _, p := range packages {
		for _, name := range slices.Concat(p.GoFiles, p.EmbedFiles) {
			if p.Module.Path == m.Path {
				needed = append(needed, filepath.Join(p.Dir, name))
			}
		}
	}
	for _, name := range needed {
		if o[name] == nil {
			if o[name], err = os.ReadFile(name); err != nil {
				return err
			}
		}
	}
	dir := filepath.Join(main.Dir, "_raftsim_probes", filepath.FromSlash(m.Path))
	for _, name := range slices.Sorted(maps.Keys(o)) {
		if rest, ok := strings.CutPrefix(name, m.Dir+string(filepath.Separator)); ok {
			o[filepath.Join(dir, rest)] = o[name]
			delete(o, name)
		}
	}
	if o[filepath.Join(dir, "go.mod")], err = os.ReadFile(m.GoMod); err != nil {
		return err
	}
	mod, err := modfile.Parse(main.GoMod, o[main.GoMod], nil)
	if err != nil {
		return err
	}
	if err := mod.AddReplace(m.Path, "", dir, ""); err != nil {
		return err
	}
	mod.Cleanup()
	o[main.GoMod], err = mod.Format()
	return err
}
