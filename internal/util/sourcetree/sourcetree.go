// Package sourcetree finds files in the directory of a user's project.
package sourcetree

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// maxEntries bounds a search, because a project's file may lie in a large directory, such as the user's home.
const maxEntries = 50_000

// IsOwn reports whether a directory with this name may hold the project's own files, rather than those of its
// dependencies, tools or builds.
func IsOwn(name string) bool {
	foreign := []string{"node_modules", "vendor", "third_party", "venv", "site-packages", "target", "build"}
	return !slices.Contains(foreign, name) && !strings.HasPrefix(name, ".")
}

// Find returns the regular files at any depth below root whose paths match, the nearest first. It visits each
// directory whose name enter accepts once, and follows symbolic links. It passes over what cannot be read.
func Find(root string, enter func(name string) bool, match func(path string) bool) []string {
	var found []string
	// Linked directories come last, so that one link to a large tree does not use up the bound.
	dirs, linked := []string{root}, []string(nil)
	seen := map[string]bool{}
	for visited := 0; len(dirs)+len(linked) > 0 && visited < maxEntries; dirs = dirs[1:] {
		if len(dirs) == 0 {
			dirs, linked = linked, nil
		}
		real, err := realPath(dirs[0])
		if err != nil || seen[real] {
			continue
		}
		seen[real] = true
		entries, err := os.ReadDir(dirs[0])
		if err != nil {
			continue
		}
		visited += len(entries)
		for _, e := range entries {
			path := filepath.Join(dirs[0], e.Name())
			switch kind := typeOf(path, e); {
			case kind.IsRegular() && match(path):
				found = append(found, path)
			case e.IsDir() && enter(e.Name()):
				dirs = append(dirs, path)
			case kind.IsDir() && enter(e.Name()):
				linked = append(linked, path)
			}
		}
	}
	return found
}

func realPath(dir string) (string, error) {
	absolute, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(absolute)
}

// typeOf returns the type of an entry, or that of its target if it is a symbolic link that leads somewhere.
func typeOf(path string, e fs.DirEntry) fs.FileMode {
	if e.Type() == fs.ModeSymlink {
		if info, err := os.Stat(path); err == nil {
			return info.Mode().Type()
		}
	}
	return e.Type()
}
