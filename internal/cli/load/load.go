// Package load resolves a command's arguments to scenarios, and selects the single run of replay and shrink.
package load

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// Scenarios returns the files of [Tests].
func Scenarios(s console.Streams, paths []string, otherInputs ...string) (files []scenarios.File, err error) {
	tests, err := Tests(s, paths, otherInputs...)
	for _, test := range tests {
		files = append(files, test.File)
	}
	return files, err
}

// Tests reads the named files and directories, or all built-in scenarios, and prints the errors of all of them. A file
// that is named twice counts once. otherInputs are no scenarios, even if one of the directories holds them.
func Tests(s console.Streams, paths []string, otherInputs ...string) ([]assess.Test, error) {
	if len(paths) == 0 {
		files, err := scenarios.Shipped()
		return assess.TestsOf(files...), err
	}
	if slices.Contains(paths, "") {
		return nil, errors.New("empty scenario name")
	}
	var tests []assess.Test
	seen := map[string]int{}
	bad := false
	for _, path := range paths {
		several, ok := loadNamed(s, path, otherInputs)
		bad = bad || !ok
		for _, test := range several {
			name := filepath.Clean(test.File.Path)
			if i, found := seen[name]; found {
				tests[i].Named = tests[i].Named || test.Named
			} else {
				seen[name], tests = len(tests), append(tests, test)
			}
		}
	}
	if bad {
		return nil, console.Exit(console.ExitUsage)
	}
	for _, test := range tests {
		file := test.File
		for _, notice := range file.Scenario.Notices {
			s.Sayf("%s\n", notice)
		}
		if s.Unchecked == nil { // the other commands print these warnings with their results
			for _, warning := range file.Ignored(s.Subject) {
				s.Sayf("warning: %s\n", warning)
			}
		}
		if of := file.Scenario.Subject; of != "" {
			if err := s.CheckSubject(file.Path, of); err != nil {
				return nil, err
			}
		}
	}
	return tests, nil
}

// loadNamed reads one file, group or directory. It prints any errors, and reports whether there were none.
func loadNamed(s console.Streams, path string, otherInputs []string) ([]assess.Test, bool) {
	record, saved, err := loadSaved(s, path, "")
	if saved && err == nil && record.Text == "" {
		err = fmt.Errorf("%s was saved by a release that kept only the seed; try %s", path, record.Replay())
	}
	tests, note := assess.TestsOf(record.File), ""
	if !saved {
		tests, note, err = assess.Load(s.Subject, path)
	}
	if note != "" {
		s.Sayf("%s\n", note)
	}
	switch {
	case err == nil:
		return tests, true
	case userfile.IsDirectory(path):
		files, ok := loadFolder(s, path, otherInputs)
		return assess.TestsOf(files...), ok
	}
	sayBadScenario(s, cmp.Or(WrongKind(path), err))
	return nil, false
}

// WrongKind says what to do with one of raftsim's outputs that a command cannot read. It returns nil for other files.
func WrongKind(path string) error {
	kind, remedy := userfile.KindOf(path), ""
	switch kind {
	case userfile.Results:
		remedy = "pass it to raftsim merge or raftsim retest"
	case userfile.Records:
		remedy = "pass it to raftsim retest"
	case userfile.Findings:
		remedy = "pass the results files of raftsim fuzz that it was merged from"
	case userfile.History:
		remedy = "pass it to raftsim check"
	case userfile.Archive:
		remedy = "unpack it first"
	case userfile.JUnit, userfile.HTML, userfile.Coverage, userfile.Core:
		remedy = "pass the scenario that it was written for"
	default:
		return nil
	}
	return fmt.Errorf("%s is %s; %s", path, kind, remedy)
}

// loadFolder reads the scenarios anywhere under a directory.
func loadFolder(s console.Streams, path string, otherInputs []string) (files []scenarios.File, ok bool) {
	found, err := userfile.Scenarios(path, slices.Concat(otherInputs, s.SubjectFiles)...)
	if err != nil {
		sayBadScenario(s, err)
		return nil, false
	}
	ok = true
	s.SaySkipped(found)
	for _, name := range found.Paths {
		if strings.HasPrefix(name, "-") {
			name = "." + string(filepath.Separator) + name // or it would be a flag where it is replayed
		}
		_, err := os.Stat(name) // before it can be taken for the name of a shipped one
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

// One is load for one file.
func One(s console.Streams, path string) (scenarios.File, error) {
	files, err := Scenarios(s, []string{path})
	if err != nil {
		return scenarios.File{}, err
	}
	if len(files) > 1 {
		one := files[0].Path
		if _, err := os.Stat(one); err != nil { // it is a shipped one
			one = files[0].Short()
		}
		s.Sayf("raftsim: %s is a directory of %d scenarios; name one, such as %s\n", path, len(files), one)
		return scenarios.File{}, console.Exit(console.ExitUsage)
	}
	return files[0], nil
}

// sayBadScenario prints why a file is no scenario.
func sayBadScenario(s console.Streams, err error) {
	var errs script.Errors
	if errors.As(err, &errs) {
		s.Sayf("%v\n", errs)
		return
	}
	s.Sayf("raftsim: %v\n", err)
}

// CompleteFiles offers the shipped scenarios and lets the shell offer files.
func CompleteFiles(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	files, err := scenarios.Shipped()
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	var names []string
	for _, f := range files {
		if !slices.Contains(args, f.Short()) {
			names = append(names, f.Short())
		}
	}
	return names, cobra.ShellCompDirectiveDefault
}

// CompleteOneFile is completeFiles for commands that take one.
func CompleteOneFile(cmd *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return CompleteFiles(cmd, args, word)
}
