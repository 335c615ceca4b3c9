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

// foundHistory is a history and the files that it is in, "-" for the standard input. A report of etcd's robustness tests has one for each client.
type foundHistory struct {
	name  string
	files []string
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
				return nil, fmt.Errorf("%s is a folder without a history; their names end in %s", path, strings.Join(historyNames, ", "))
			}
			found = append(found, in...)
			continue
		case filepath.Base(path) == "operations.json" && strings.HasPrefix(filepath.Base(filepath.Dir(path)), "client-"):
			report := filepath.Dir(filepath.Dir(path)) // one client's part alone would lack what the others wrote
			found = append(found, foundHistory{report, reportFiles(report)})
			continue
		}
		found = append(found, foundHistory{path, []string{path}})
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
			// What Jepsen writes beside it says the same, or is no history.
			if file := filepath.Join(path, "history.edn"); isFile(file) {
				found = append(found, foundHistory{file, []string{file}})
				return filepath.SkipDir
			}
		case d.Type().IsRegular() && slices.Contains(historyNames, strings.ToLower(filepath.Ext(path))):
			found = append(found, foundHistory{path, []string{path}})
		}
		return nil
	})
	return found, err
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

// read reads the history, which may take so many bytes of memory; 0 is no bound. What is wrong with it is said line by line.
func (f *foundHistory) read(s Streams, memory uint64) (*formats.History, error) {
	var parts []io.Reader
	for _, path := range f.files {
		if path == "-" {
			parts = append(parts, s.In)
			continue
		}
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		parts = append(parts, file)
	}
	h, err := formats.ReadWithin(io.MultiReader(parts...), memory)
	if err == nil {
		return h, nil
	}
	var several *formats.TransactionError
	if errors.As(err, &several) {
		s.Sayf("%s: not judged: %v\n", f.name, several)
		return nil, Exit(ExitUsage)
	}
	for line := range strings.Lines(err.Error()) {
		s.Sayf("%s: %s\n", f.name, strings.TrimRight(line, "\n"))
	}
	return nil, Exit(ExitUsage)
}
