package main

import (
	"bytes"
	"fmt"
	"go/format"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/module"
)

// copyAs writes the tree into a folder that is empty or not there, with another module path wherever the old one stood:
// in go.mod files, imports, strings, documents, and in the compiler's profile.
func (t *tree) copyAs(newPath, dir string) error {
	if err := module.CheckPath(newPath); err != nil {
		return fmt.Errorf("go get could not fetch that: %w", err)
	}
	if there, err := os.ReadDir(dir); err == nil && len(there) > 0 {
		return fmt.Errorf("%s is not empty: remove it, or name another folder", dir)
	}
	r := t.renaming(newPath)
	for _, name := range t.files {
		from, to := filepath.Join(t.root, filepath.FromSlash(name)), filepath.Join(dir, filepath.FromSlash(name))
		st, err := os.Lstat(from)
		if err != nil {
			return err
		}
		if err := os.MkdirAll(filepath.Dir(to), 0o777); err != nil {
			return err
		}
		if target, err := os.Readlink(from); err == nil {
			if !filepath.IsLocal(filepath.Join(filepath.Dir(name), target)) || filepath.IsAbs(target) {
				return fmt.Errorf("%s links to %s, which is outside the tree", name, target)
			}
			if err := os.Symlink(target, to); err != nil {
				return err
			}
			continue
		}
		if !st.Mode().IsRegular() {
			return fmt.Errorf("%s is not a regular file, and cannot be part of a module", name)
		}
		text, err := os.ReadFile(from)
		if err != nil {
			return err
		}
		if text, err = r.file(name, text); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if err := os.WriteFile(to, text, st.Mode().Perm()); err != nil {
			return err
		}
	}
	return nil
}

// renaming replaces one module path by another.
type renaming struct {
	from, to string
	packages *regexp.Regexp // a path below the module's
	module   *regexp.Regexp // the module's own path, where code calls it that
	inMod    *regexp.Regexp // either, as a word of a go.mod
}

// renaming finds paths by the folders at the tree's top, so that "raftsim/v1" or "/etc/raftsim/x" stay what they are.
func (t *tree) renaming(to string) *renaming {
	var tops []string
	for _, name := range t.files {
		if top, _, ok := strings.Cut(name, "/"); ok && !slices.Contains(tops, top) {
			tops = append(tops, top)
		}
	}
	for i, top := range tops {
		tops[i] = regexp.QuoteMeta(top)
	}
	old := regexp.QuoteMeta(t.path)
	return &renaming{
		from: t.path, to: to,
		packages: regexp.MustCompile(`(^|[^\w./-])` + old + `(/(?:` + strings.Join(tops, "|") + `)(?:[^\w-]|$))`),
		module:   regexp.MustCompile(`(\bmodule(?::| =)\s+")` + old + `(")`),
		inMod:    regexp.MustCompile(`(?m)(^|\s)` + old + `(/|\s|$)`),
	}
}

func (r *renaming) file(name string, text []byte) ([]byte, error) {
	with := []byte("${1}" + r.to + "${2}")
	switch {
	case strings.HasSuffix(name, ".pgo"):
		return renameProfile(text, r.from+"/", r.to+"/")
	case path.Base(name) == "go.mod":
		return r.inMod.ReplaceAll(text, with), nil
	case bytes.IndexByte(text, 0) >= 0:
		return text, nil // not a text
	}
	text = r.module.ReplaceAll(r.packages.ReplaceAll(text, with), with)
	if path.Ext(name) == ".go" {
		return format.Source(text) // a longer path may need other line breaks
	}
	return text, nil
}
