package commands

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// load reads the files named, those of a folder among them, or all shipped ones. All that is wrong with any of them is said at once.
// A file that is named twice counts once.
func load(s Streams, paths []string) ([]scenarios.File, error) {
	if len(paths) == 0 {
		return scenarios.Shipped()
	}
	if slices.Contains(paths, "") {
		return nil, errors.New("empty scenario name")
	}
	var files []scenarios.File
	seen := map[string]bool{}
	bad := false
	for _, path := range expandCases(paths) {
		several, ok := loadNamed(s, path)
		bad = bad || !ok
		for _, file := range several {
			if name := filepath.Clean(file.Path); !seen[name] {
				seen[name] = true
				files = append(files, file)
			}
		}
	}
	if bad {
		return nil, Exit(ExitUsage)
	}
	for _, file := range files {
		for _, notice := range file.Scenario.Notices {
			s.Sayf("%s\n", notice)
		}
		if s.listUnchecked == nil { // the other commands print these warnings with their results
			for _, warning := range file.Ignored(s.Subject) {
				s.Sayf("warning: %s\n", warning)
			}
		}
		if of := file.Scenario.Subject; of != "" {
			if err := s.plays(file.Path, of); err != nil {
				return nil, err
			}
		}
	}
	return files, nil
}

// plays refuses a file of another subject than the one that this program tests, and says when it is of another version.
func (s Streams) plays(path, of string) error {
	notice, err := s.Subject.Plays(of)
	if err != nil {
		return fmt.Errorf("cannot run %s: %w", path, err)
	}
	if notice != "" {
		s.Sayf("%s: %s\n", path, notice)
	}
	return nil
}

// loadNamed reads the one file of a name, or all of a folder. It says what is wrong with any, and returns whether nothing is.
func loadNamed(s Streams, path string) ([]scenarios.File, bool) {
	file, saved, err := loadSaved(s, path)
	if !saved {
		file, err = scenarios.LoadFor(s.Subject, path)
	}
	if err == nil {
		return []scenarios.File{file}, true
	}
	info, missing := os.Stat(path)
	switch {
	case missing == nil && info.IsDir():
		return loadFolder(s, path)
	case errors.Is(missing, fs.ErrNotExist):
		if _, dangling := os.Lstat(path); dangling == nil {
			break
		}
		if folder := scenarios.ShippedIn(path); len(folder) > 0 {
			return folder, true
		}
	}
	sayBadScenario(s, err)
	return nil, false
}

// isYAML says whether a file's name ends as scenarios' names do.
func isYAML(name string) bool {
	ext := strings.ToLower(filepath.Ext(name))
	return ext == ".yaml" || ext == ".yml"
}

// loadFolder reads the files of a folder whose names end in .yaml or .yml, but hidden ones, in the order of their names.
func loadFolder(s Streams, path string) (files []scenarios.File, ok bool) {
	entries, err := os.ReadDir(path)
	if err != nil {
		sayBadScenario(s, err)
		return nil, false
	}
	ok = true
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), ".") || !isYAML(e.Name()) {
			continue
		}
		name := filepath.Join(path, e.Name())
		if strings.HasPrefix(name, "-") {
			name = "." + string(filepath.Separator) + name // or it would be a flag where it is replayed
		}
		info, err := os.Stat(name) // before it can be taken for the name of a shipped one
		if err == nil && info.IsDir() {
			continue
		}
		var file scenarios.File
		if err == nil {
			file, err = scenarios.LoadFor(s.Subject, name)
		}
		if err != nil {
			sayBadScenario(s, err)
			ok = false
			continue
		}
		files = append(files, file)
	}
	if ok && len(files) == 0 {
		sayBadScenario(s, fmt.Errorf("directory %s has no .yaml or .yml files", path))
		ok = false
	}
	return files, ok
}

// LoadOne is load for one file.
func LoadOne(s Streams, path string) (scenarios.File, error) {
	files, err := load(s, []string{path})
	if err != nil {
		return scenarios.File{}, err
	}
	if len(files) > 1 {
		one := files[0].Path
		if _, err := os.Stat(one); err != nil { // it is a shipped one
			one = files[0].Short()
		}
		s.Sayf("raftsim: %s is a directory of %d scenarios; name one, such as %s\n", path, len(files), one)
		return scenarios.File{}, Exit(ExitUsage)
	}
	return files[0], nil
}

// sayBadScenario prints why a file is no scenario.
func sayBadScenario(s Streams, err error) {
	var errs script.Errors
	if errors.As(err, &errs) {
		s.Sayf("%v\n", errs)
		return
	}
	s.Sayf("raftsim: %v\n", err)
}
