package userfile

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/util/compressed"
	"raftsim/internal/util/dirwalk"
	"raftsim/scenarios"
)

// NotRun is a file, relative to a directory of scenarios, that lists the paths to leave out, one per line.
const NotRun = "testdata/not-run.txt"

// Found is the result of searching a directory. It accounts for every file that the user has not excluded. Its lists
// are in the order of the names.
type Found struct {
	Paths []string
	// Notes name the skipped files that may have been meant as input, each with the reason. Callers show them.
	Notes []string
	// Others is a line about the remaining skipped files, or "".
	Others string
}

// choice is the decision on one file. With the zero value, the file is no input.
type choice struct {
	// take is the path to add to the result.
	take string
	// skip is a clause that says why a possible input is skipped, such as "is a trace".
	skip string
	// accounted is set if the user has excluded the file, or if it is read with another one.
	accounted bool
}

// search chooses among the files under a directory. A file with several paths is taken or named once.
func search(dir string, choose func(dirwalk.File) choice) (found Found, err error) {
	files, err := dirwalk.Files(dir)
	if err != nil {
		return found, err
	}
	choices, seen := make([]choice, len(files)), map[string]bool{}
	isNew := func(path string) bool {
		resolved := dirwalk.Resolve(path)
		repeated := seen[resolved]
		seen[resolved] = true
		return !repeated
	}
	for i, f := range files {
		choices[i] = choose(f)
		if path := choices[i].take; path != "" && isNew(path) {
			found.Paths = append(found.Paths, path)
		}
	}
	var others []dirwalk.File
	for i, f := range files {
		if choices[i].take != "" || choices[i].accounted || !isNew(f.Path) {
			continue
		}
		if why := cmp.Or(choices[i].skip, whyUnreadable(f)); why != "" {
			found.Notes = append(found.Notes, "skipped "+f.Path+", which "+why)
		} else {
			others = append(others, f)
		}
	}
	found.Others = describeOthers(dir, others)
	return found, nil
}

// whyUnreadable returns a clause if a visible file could be or hold an input that no command can see, or else "".
func whyUnreadable(f dirwalk.File) string {
	switch {
	case f.Hidden != "":
		return ""
	case f.Info == nil:
		return "is a broken link"
	case !f.IsRegular() && !f.Info.IsDir():
		return "is not a regular file"
	}
	head, err := readHead(f.Path, glanceSize)
	switch {
	case err != nil:
		return "cannot be read"
	case compressed.Is(head):
		return "is " + string(Archive) + "; unpack it to include it"
	}
	return ""
}

// describeOthers names the first few files. A hidden directory, such as .git, stands for all files in it.
func describeOthers(dir string, files []dirwalk.File) string {
	const maxNamed = 10
	if len(files) == 0 {
		return ""
	}
	var names []string
	for _, f := range files {
		path := cmp.Or(f.Hidden, f.Path)
		if relative, err := filepath.Rel(dir, path); err == nil {
			path = relative
		}
		names = append(names, path)
	}
	names = slices.Compact(names)
	if len(names) > maxNamed {
		names = append(names[:maxNamed], "...")
	}
	noun := "files"
	if len(files) == 1 {
		noun = "file"
	}
	return fmt.Sprintf("skipped %d other %s in %s: %s", len(files), noun, dir, strings.Join(names, ", "))
}

// Scenarios finds the .yaml and .yml files anywhere under a directory. It leaves out:
//   - the files in [NotRun], the default list of known failures, and otherInputs, such as a server file;
//   - hidden directories, and hidden files that are no valid scenarios, because editors keep their own files there;
//   - configuration files in subdirectories, with a note.
func Scenarios(dir string, otherInputs ...string) (Found, error) {
	excluded, err := exclusions(dir, otherInputs)
	if err != nil {
		return Found{}, err
	}
	return search(dir, func(f dirwalk.File) choice { return chooseScenario(dir, f, excluded) })
}

func chooseScenario(dir string, f dirwalk.File, excluded []fs.FileInfo) choice {
	isScenario := func() bool {
		head, err := readHead(f.Path, glanceSize)
		return err == nil && recognize(head) == Scenario
	}
	switch {
	case f.Info != nil && slices.ContainsFunc(excluded, func(e fs.FileInfo) bool { return os.SameFile(f.Info, e) }):
		return choice{accounted: true}
	case f.Info != nil && !f.IsRegular():
		return choice{}
	case !IsYAML(f.Path):
		if f.Hidden == "" && isScenario() && isValidScenario(f.Path) {
			return choice{skip: "is a scenario with another extension than .yaml or .yml"}
		}
		return choice{}
	case f.Hidden != "" && f.Hidden != f.Path:
		if isScenario() {
			return choice{skip: "is in a hidden directory"}
		}
		return choice{}
	case f.Hidden != "" && !isValidScenario(f.Path):
		if isScenario() {
			return choice{skip: "is hidden and not a valid scenario"}
		}
		return choice{}
	case filepath.Dir(f.Path) != filepath.Clean(dir) && KindOf(f.Path) == OtherYAML:
		return choice{skip: "is " + string(OtherYAML)}
	}
	return choice{take: f.Path} // a broken link is reported when it is loaded
}

func exclusions(dir string, paths []string) (files []fs.FileInfo, err error) {
	list, err := os.ReadFile(filepath.Join(dir, NotRun))
	if errors.Is(err, fs.ErrPermission) {
		return nil, err
	}
	for line := range strings.Lines(triage.TestKnownFile + "\n" + NotRun + "\n" + string(list)) {
		paths = append(slices.Clip(paths), filepath.Join(dir, strings.TrimSpace(line)))
	}
	for _, path := range append(paths, triage.TestKnownFile) {
		if info, err := os.Stat(path); err == nil {
			files = append(files, info)
		}
	}
	return files, nil
}

// Outputs finds raftsim's outputs of some kinds anywhere under a directory, whatever their names. An unrecognized
// .jsonl file may be a damaged one, so it is returned too. Hidden files count only if they end in .jsonl and are
// recognized.
func Outputs(dir string, wanted ...Kind) (Found, error) {
	return search(dir, func(f dirwalk.File) choice { return chooseOutput(f, wanted) })
}

func chooseOutput(f dirwalk.File, wanted []Kind) choice {
	isLines := strings.EqualFold(filepath.Ext(f.Path), ".jsonl")
	if f.Hidden != "" && !isLines || f.Info != nil && !f.IsRegular() {
		return choice{}
	}
	switch kind := KindOf(f.Path); {
	case slices.Contains(wanted, kind), isLines && kind == Unknown && f.Hidden == "":
		return choice{take: f.Path}
	case f.Hidden == "" && (isLines || kind == Records || kind == Coverage):
		return choice{skip: "is " + string(kind)}
	}
	return choice{}
}

// SavedRuns finds the results files, records and traces that [Outputs] finds, and the files that [Scenarios] finds.
func SavedRuns(dir string, otherInputs ...string) (Found, error) {
	excluded, err := exclusions(dir, otherInputs)
	if err != nil {
		return Found{}, err
	}
	return search(dir, func(f dirwalk.File) choice {
		if c := chooseOutput(f, []Kind{Results, Records, Trace}); c != (choice{}) {
			return c
		}
		return chooseScenario(dir, f, excluded)
	})
}

// Corpus finds the scenarios that the guided strategy has kept in a directory.
func Corpus(dir string) (Found, error) {
	return search(dir, func(f dirwalk.File) choice {
		name, atTop := filepath.Base(f.Path), filepath.Dir(f.Path) == filepath.Clean(dir)
		switch {
		case f.Hidden != "" || !IsYAML(name):
			return choice{}
		case !atTop:
			return choice{skip: "is not at the top level of the corpus"}
		case strings.HasPrefix(name, "kept-") && strings.HasSuffix(name, ".yaml"):
			return choice{take: f.Path}
		case strings.HasPrefix(name, "failed-"): // the campaign's own findings
			return choice{accounted: true}
		}
		return choice{skip: "is not named like kept-0001.yaml"}
	})
}

// TopLevel finds the files with an extension that are directly in a directory.
func TopLevel(dir, extension string) (Found, error) {
	return search(dir, func(f dirwalk.File) choice {
		switch {
		case filepath.Ext(f.Path) != extension:
			return choice{}
		case filepath.Dir(f.Path) != filepath.Clean(dir):
			return choice{skip: "is in a subdirectory"}
		}
		return choice{take: f.Path}
	})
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
