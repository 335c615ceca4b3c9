package verdict

import (
	"bufio"
	"errors"
	"os"
	"path/filepath"

	"raftsim/checker"
)

// Names of the files that [Result.WriteHistory] creates.
const (
	HistoryFile = "history.jsonl"
	PictureFile = "history.html"
)

// WriteHistory writes the client history ([HistoryFile]) to an existing directory, in the format of `raftsim check`. If
// the history caused the failure, it also writes a visualization ([PictureFile]). It returns the paths.
func (r *Result) WriteHistory(folder string) (paths []string, err error) {
	write := func(name string, fill func(*bufio.Writer) error) {
		path := filepath.Join(folder, name)
		if err == nil {
			err = FillFile(path, fill)
		}
		if err == nil {
			paths = append(paths, path)
		}
	}
	write(HistoryFile, func(w *bufio.Writer) error { return checker.WriteHistory(w, r.History) })
	if l := r.Linearizability; l != nil && l.Verdict != checker.VerdictLinearizable {
		write(PictureFile, func(w *bufio.Writer) error { return l.WritePicture(w) })
	}
	return paths, err
}

// FillFile creates a file and writes its contents with the given function.
func FillFile(path string, fill func(*bufio.Writer) error) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(file)
	return errors.Join(fill(w), w.Flush(), file.Close())
}
