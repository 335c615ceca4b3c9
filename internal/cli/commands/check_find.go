package commands

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"

	"raftsim/checker/formats"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
)

// foundHistory locates a history. The name "-" means standard input.
type foundHistory struct {
	name string
	// report lists the files of an etcd report. If it is empty, name is the only file.
	report []string
}

// historyAt returns the history in a file, or in the directory of an etcd report.
func historyAt(path string) foundHistory {
	if path == "-" {
		return foundHistory{name: path}
	}
	return foundHistory{path, userfile.EtcdReport(path, userfile.EtcdOperations)}
}

// files returns the files that the history is read from.
func (f *foundHistory) files() []string {
	return slices.Concat([]string{f.name}, f.report, userfile.EtcdReport(f.name, userfile.EtcdWatches))
}

// findHistories returns the histories at the paths, and the searches of the directories among them.
func findHistories(paths []string) (found []foundHistory, searches []userfile.Found, err error) {
	for _, path := range paths {
		if path == "-" || !userfile.IsDirectory(path) {
			if report := userfile.EtcdReportOf(path); report != "" && userfile.IsRegular(path) {
				path = report // one client's part alone would lack what the others wrote
			}
			found = append(found, historyAt(path))
			continue
		}
		in, err := userfile.Histories(path)
		searches = append(searches, in)
		if err != nil {
			return nil, searches, err
		}
		if len(in.Paths) == 0 {
			return nil, searches, fmt.Errorf("no history in directory %s; looked for files ending in %s",
				path, strings.Join(userfile.HistoryExtensions, ", "))
		}
		for _, name := range in.Paths {
			found = append(found, historyAt(name))
		}
	}
	return found, searches, nil
}

func (f *foundHistory) parse(stdin io.Reader, o formats.Options) (*formats.History, error) {
	if len(f.report) > 0 {
		return formats.ReadEtcdReport(f.report, o.Memory)
	}
	if f.name == "-" {
		return formats.ReadWith(stdin, o)
	}
	file, err := os.Open(f.name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // read-only
	return formats.ReadWith(file, o)
}

// read reads the history. It prints any parse errors.
func (f *foundHistory) read(s console.Streams, o formats.Options) (*formats.History, error) {
	h, err := f.parse(s.In, o)
	if _, unreadable := errors.AsType[*fs.PathError](err); err == nil || unreadable {
		return h, err
	}
	return nil, f.reject(s, err)
}

// reject prints each line of an error after the history's name, and returns the exit code.
func (f *foundHistory) reject(s console.Streams, err error) error {
	for line := range strings.Lines(err.Error()) {
		s.Sayf("%s: %s\n", f.name, strings.TrimRight(line, "\n"))
	}
	return console.Exit(console.ExitUsage)
}
