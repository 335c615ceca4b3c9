package commands

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/checker/formats"
)

// foundHistory locates a history. The name "-" means standard input.
type foundHistory struct {
	name string
	// report lists the files of an etcd report. If it is empty, name is the only file.
	report []string
}

// files returns the files that the history is read from.
func (f *foundHistory) files() []string {
	watches, _ := filepath.Glob(filepath.Join(escapeGlob(f.name), "client-*", "watch.json")) // the pattern is valid
	return slices.Concat([]string{f.name}, f.report, watches)
}

// historyNames are how the names of histories end. Only these are looked for in a folder.
var historyNames = []string{".edn", ".json", ".jsonl", ".ndjson", ".log", ".txt"}

// findHistories returns the histories at the paths, those of a folder in the order of their names.
func findHistories(paths []string) (found []foundHistory, err error) {
	for _, path := range paths {
		info, err := os.Stat(path)
		switch {
		case path == "-" || err != nil: // which opening it will tell
		case info.IsDir():
			in, err := folderHistories(path)
			if err != nil {
				return nil, err
			}
			if len(in) == 0 {
				return nil, fmt.Errorf("no history in directory %s; looked for files ending in %s",
					path, strings.Join(historyNames, ", "))
			}
			found = append(found, in...)
			continue
		case filepath.Base(path) == "operations.json" && strings.HasPrefix(filepath.Base(filepath.Dir(path)), "client-"):
			report := filepath.Dir(filepath.Dir(path)) // one client's part alone would lack what the others wrote
			found = append(found, foundHistory{report, reportFiles(report)})
			continue
		}
		found = append(found, foundHistory{name: path})
	}
	return found, nil
}

// folderHistories returns the histories in a folder and those below it.
func folderHistories(root string) (found []foundHistory, err error) {
	// With the separator, the folder is read even if it is a link, such as Jepsen's store/latest.
	err = filepath.WalkDir(root+string(filepath.Separator), func(path string, d fs.DirEntry, err error) error {
		path = filepath.Clean(path)
		switch {
		case err != nil:
			return err
		case path != filepath.Clean(root) && strings.HasPrefix(d.Name(), "."):
			if d.IsDir() {
				return filepath.SkipDir
			}
		case d.IsDir():
			if files := reportFiles(path); len(files) > 0 {
				found = append(found, foundHistory{path, files})
				return filepath.SkipDir
			}
			// The other files of a Jepsen run repeat the history or are not histories. An aborted run has only its log.
			for _, name := range []string{"history.edn", "jepsen.log"} {
				if file := filepath.Join(path, name); isFile(file) && isJepsenRun(path) {
					found = append(found, foundHistory{name: file})
					return filepath.SkipDir
				}
			}
		case isFile(path) && slices.Contains(historyNames, strings.ToLower(filepath.Ext(path))):
			found = append(found, foundHistory{name: path})
		}
		return nil
	})
	return found, err
}

// isJepsenRun reports whether Jepsen wrote a directory. In any other directory, every file may be a history.
func isJepsenRun(dir string) bool {
	has := func(name string) bool { return isFile(filepath.Join(dir, name)) }
	return slices.ContainsFunc([]string{"results.edn", "test.jepsen", "test.fressian"}, has) ||
		has("history.edn") && (has("history.txt") || has("jepsen.log"))
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// reportFiles are the clients' operations in a report of etcd's robustness tests.
func reportFiles(folder string) []string {
	files, _ := filepath.Glob(filepath.Join(escapeGlob(folder), "client-*", "operations.json"))
	return files
}

// escapeGlob keeps what a folder's name has of a pattern from being one.
func escapeGlob(name string) string {
	return strings.NewReplacer(`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`).Replace(name)
}

func (f *foundHistory) parse(stdin io.Reader, memory uint64) (*formats.History, error) {
	if len(f.report) > 0 {
		return formats.ReadEtcdReport(f.report, memory)
	}
	if f.name == "-" {
		return formats.ReadWithin(stdin, memory)
	}
	file, err := os.Open(f.name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // read-only
	return formats.ReadWithin(file, memory)
}

// read reads the history within a memory limit in bytes, 0 for none. It prints each parse error on its own line.
func (f *foundHistory) read(s Streams, memory uint64) (*formats.History, error) {
	h, err := f.parse(s.In, memory)
	if _, unreadable := errors.AsType[*fs.PathError](err); err == nil || unreadable {
		return h, err
	}
	for line := range strings.Lines(err.Error()) {
		s.Sayf("%s: %s\n", f.name, strings.TrimRight(line, "\n"))
	}
	return nil, Exit(ExitUsage)
}
