package userfile

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/util/compressed"
	"raftsim/internal/util/dirwalk"
	"raftsim/internal/util/textfile"
)

// HistoryExtensions are the extensions of the files that [Histories] selects. A compressor's may follow.
var HistoryExtensions = []string{".edn", ".json", ".jsonl", ".ndjson", ".log", ".txt"}

// Histories finds the histories anywhere under a directory. A run of Jepsen counts as one file. A report of etcd's
// robustness tests is returned as its directory; see [EtcdReport].
func Histories(dir string) (Found, error) {
	s := historySearch{root: filepath.Clean(dir), runs: map[string]recordedRun{}}
	return search(dir, s.choose)
}

type historySearch struct {
	root string
	// runs caches runOf by directory.
	runs map[string]recordedRun
}

// recordedRun is a directory that another tool has written for one test. The zero value stands for any other.
type recordedRun struct {
	dir string
	// history is Jepsen's file, or "" for a report of etcd.
	history string
}

// runOf returns the outermost run that a directory belongs to.
func (s *historySearch) runOf(dir string) recordedRun {
	run, known := s.runs[dir]
	if known {
		return run
	}
	if parent := filepath.Dir(dir); dir != s.root && parent != dir {
		run = s.runOf(parent)
	}
	switch {
	case run.dir != "":
	case len(EtcdReport(dir, EtcdOperations)) > 0:
		run = recordedRun{dir: dir}
	case jepsenHistory(dir) != "":
		run = recordedRun{dir, jepsenHistory(dir)}
	}
	s.runs[dir] = run
	return run
}

func (s *historySearch) choose(f dirwalk.File) choice {
	name := compressed.TrimSuffix(filepath.Base(f.Path))
	fits := slices.Contains(HistoryExtensions, strings.ToLower(filepath.Ext(name)))
	if !f.IsRegular() || f.Hidden != "" && !fits {
		return choice{}
	}
	run, but := s.runOf(filepath.Dir(f.Path)), "has another extension"
	switch {
	case f.Hidden != "":
		but = "is hidden"
	case f.Path == run.history:
		return choice{take: f.Path}
	case run.history == "" && run.dir != "" && run.dir == EtcdReportOf(f.Path):
		return choice{take: run.dir}
	case run.history == "" && run.dir != "" && name == EtcdWatches:
		return choice{accounted: true}
	case run.history != "" && repeatsJepsenHistory(run.dir, f.Path):
		return choice{}
	case run.dir != "":
		but = "is not the history of the run in " + run.dir
	case fits, filepath.Ext(name) == "" && name != filepath.Base(f.Path) && looksLikeHistory(f.Path):
		return choice{take: f.Path}
	}
	if looksLikeHistory(f.Path) {
		return choice{skip: "looks like a history but " + but + "; name the file to check it"}
	}
	return choice{}
}

// jepsenHistory returns the history of a directory that Jepsen has written, or "". An aborted run has only its log.
func jepsenHistory(dir string) string {
	find := func(name string) string { return compressed.Find(filepath.Join(dir, name)) }
	has := func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return find(name) != "" })
	}
	hasResults := has("results.edn", "test.jepsen", "test.fressian")
	switch {
	case has("history.edn") && (hasResults || has("history.txt", "jepsen.log")):
		return find("history.edn")
	case hasResults:
		return find("jepsen.log")
	}
	return ""
}

// repeatsJepsenHistory reports whether a file is one in which Jepsen repeats some or all of a run's events.
func repeatsJepsenHistory(run, path string) bool {
	relative, err := filepath.Rel(run, compressed.TrimSuffix(path))
	first, _, _ := strings.Cut(relative, string(filepath.Separator))
	repeats := []string{"history.txt", "jepsen.log", "results.edn", "timeline.html", "independent"}
	return err == nil && slices.Contains(repeats, first)
}

// The files of each client in a report of etcd's robustness tests.
const (
	EtcdOperations = "operations.json"
	EtcdWatches    = "watch.json"
)

// EtcdReport returns the file with a name, or its compressed form, of each client in a directory.
func EtcdReport(dir, name string) (paths []string) {
	clients, _ := fs.Glob(os.DirFS(dir), "client-*") // the pattern is valid
	for _, client := range clients {
		if path := compressed.Find(filepath.Join(dir, client, name)); path != "" {
			paths = append(paths, path)
		}
	}
	return paths
}

// EtcdReportOf returns the directory of a report if path names the operations of one of its clients, or else "".
func EtcdReportOf(path string) string {
	client := filepath.Dir(path)
	isOperations := compressed.TrimSuffix(filepath.Base(path)) == EtcdOperations
	if !isOperations || !strings.HasPrefix(filepath.Base(client), "client-") {
		return ""
	}
	return filepath.Dir(client)
}

// historyWords matches an operation in any of the formats.
var historyWords = regexp.MustCompile(`:invoke\b|"invoke"|\d\s+invoke\s|"(?i:call)"\s*:\s*"?\d`)

// looksLikeHistory reports whether the start of a file, which may be compressed, mentions an operation.
func looksLikeHistory(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }() // read-only
	text, err := compressed.NewReader(file)
	if err != nil {
		return false
	}
	head, _ := io.ReadAll(io.LimitReader(text, glanceSize)) // the start of a damaged file still shows its kind
	return historyWords.Match(textfile.Decode(head))
}
