package userfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/scenarios"
)

// NotRun is a file, relative to a directory of scenarios, that lists the paths to leave out, one per line.
const NotRun = "testdata/not-run.txt"

// Found is the result of searching a directory. Both lists are in the order of the names.
type Found struct {
	Paths []string
	// Notes name the files that were skipped although their extension fits. Callers show them.
	Notes []string
}

func (f *Found) skip(path string, kind Kind) {
	f.Notes = append(f.Notes, "skipped "+path+", which is "+string(kind))
}

// Scenarios finds the .yaml and .yml files anywhere under a directory. It leaves out:
//   - the files in [NotRun], the default list of known failures, and otherInputs, such as a server file;
//   - hidden files that are no valid scenarios, because editors and other tools keep their own files there;
//   - configuration files in subdirectories, with a note.
func Scenarios(dir string, otherInputs ...string) (found Found, err error) {
	excluded, err := exclusions(dir, otherInputs)
	if err != nil {
		return found, err
	}
	err = walk(dir, nil, false, func(path string, hidden bool) {
		if !IsYAML(path) {
			return
		}
		info, err := os.Stat(path) // a broken link is reported when it is loaded
		switch {
		case err == nil && contains(excluded, info), hidden && !isValidScenario(path):
		case filepath.Dir(path) != filepath.Clean(dir) && KindOf(path) == OtherYAML:
			found.skip(path, OtherYAML)
		default:
			found.Paths = append(found.Paths, path)
		}
	})
	found.Paths = distinct(found.Paths)
	return found, err
}

func exclusions(dir string, paths []string) (files []fs.FileInfo, err error) {
	list, err := os.ReadFile(filepath.Join(dir, NotRun))
	if errors.Is(err, fs.ErrPermission) {
		return nil, err
	}
	for line := range strings.Lines(triage.TestKnownFile + "\n" + string(list)) {
		paths = append(slices.Clip(paths), filepath.Join(dir, strings.TrimSpace(line)))
	}
	for _, path := range append(paths, triage.TestKnownFile) {
		if info, err := os.Stat(path); err == nil {
			files = append(files, info)
		}
	}
	return files, nil
}

// JSONLines finds the .jsonl files anywhere under a directory, and skips those of other kinds than the wanted ones. An
// unrecognized file may be a damaged one, so it is returned unless it is hidden.
func JSONLines(dir string, wanted ...Kind) (found Found, err error) {
	err = walk(dir, nil, false, func(path string, hidden bool) {
		if !strings.EqualFold(filepath.Ext(path), ".jsonl") {
			return
		}
		switch kind := KindOf(path); {
		case slices.Contains(wanted, kind), kind == Unknown && !hidden:
			found.Paths = append(found.Paths, path)
		case !hidden:
			found.skip(path, kind)
		}
	})
	found.Paths = distinct(found.Paths)
	return found, err
}

// OfKind finds the files of some kinds anywhere under a directory, whatever their extensions. It skips hidden files.
func OfKind(dir string, wanted ...Kind) (paths []string, err error) {
	err = walk(dir, nil, false, func(path string, hidden bool) {
		if !hidden && slices.Contains(wanted, KindOf(path)) {
			paths = append(paths, path)
		}
	})
	return distinct(paths), err
}

// distinct keeps the first path of each file, which a link such as "latest" may repeat.
func distinct(paths []string) []string {
	seen := map[string]bool{}
	return slices.DeleteFunc(paths, func(path string) bool {
		target, linkErr := filepath.EvalSymlinks(path)
		target, err := filepath.Abs(target)
		repeated := linkErr == nil && err == nil && seen[target]
		seen[target] = true
		return repeated
	})
}

// walk visits every file under a directory, and follows symbolic links unless they lead back to one of its ancestors.
func walk(dir string, ancestors []fs.FileInfo, hidden bool, visit func(path string, hidden bool)) error {
	self, err := os.Stat(dir)
	if err != nil || contains(ancestors, self) {
		return err
	}
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrPermission) && (hidden || self.Name() == "lost+found") { // they are not the user's
		return nil
	}
	if err != nil {
		return err
	}
	for _, e := range entries {
		path, hidden := filepath.Join(dir, e.Name()), hidden || strings.HasPrefix(e.Name(), ".")
		if info, err := os.Stat(path); err != nil || !info.IsDir() {
			visit(path, hidden)
		} else if err := walk(path, append(slices.Clip(ancestors), self), hidden, visit); err != nil {
			return err
		}
	}
	return nil
}

func contains(files []fs.FileInfo, file fs.FileInfo) bool {
	return slices.ContainsFunc(files, func(other fs.FileInfo) bool { return os.SameFile(file, other) })
}

// IsYAML reports whether a name ends in .yaml or .yml.
func IsYAML(name string) bool {
	ext := strings.ToLower(filepath.Ext(name))
	return ext == ".yaml" || ext == ".yml"
}

func isValidScenario(path string) bool {
	_, err := scenarios.Load(path)
	return err == nil
}
