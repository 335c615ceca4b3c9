package testrun

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/scenarios"
)

// Find returns the .yaml and .yml files anywhere under a directory, in the order of their names. It follows symbolic
// links. A file that is hidden, or in a hidden directory, counts only if it is a valid scenario, because editors and
// other tools keep their own files there.
func Find(dir string) ([]string, error) {
	info, err := os.Stat(dir)
	if err != nil {
		return nil, err
	}
	return find(dir, []fs.FileInfo{info}, false)
}

// find searches one directory. ancestors holds that directory and those above it, to which a link may lead back.
func find(dir string, ancestors []fs.FileInfo, hidden bool) (paths []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		path, hidden := filepath.Join(dir, e.Name()), hidden || strings.HasPrefix(e.Name(), ".")
		info, err := os.Stat(path)
		if err != nil || !info.IsDir() { // a broken link is reported when it is loaded
			if isYAML(path) && (!hidden || isScenario(path)) {
				paths = append(paths, path)
			}
			continue
		}
		if slices.ContainsFunc(ancestors, func(other fs.FileInfo) bool { return os.SameFile(info, other) }) {
			continue
		}
		more, err := find(path, append(slices.Clip(ancestors), info), hidden)
		if err != nil {
			return nil, err
		}
		paths = append(paths, more...)
	}
	return paths, nil
}

func isYAML(path string) bool {
	ext := strings.ToLower(filepath.Ext(path))
	return ext == ".yaml" || ext == ".yml"
}

func isScenario(path string) bool {
	_, err := scenarios.Load(path)
	return err == nil
}

// IsKnownFile reports whether a path is the tests' default list of known failures, or the one that a flag names.
func IsKnownFile(path, flag string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return false
	}
	return slices.ContainsFunc([]string{triage.TestKnownFile, cmp.Or(flag, triage.TestKnownFile)}, func(name string) bool {
		known, err := os.Stat(name)
		return err == nil && os.SameFile(info, known)
	})
}
