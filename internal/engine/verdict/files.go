package verdict

import (
	"bufio"
	"errors"
	"io"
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
// the history caused the failure, it also writes a visualization ([PictureFile]). It returns the paths. The history of
// an application lists its commands and results instead, which only its own model can check.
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
	write(HistoryFile, func(w *bufio.Writer) error { return EncodeHistory(w, r) })
	if l := r.Linearizability; l != nil && l.Verdict != checker.VerdictLinearizable {
		write(PictureFile, func(w *bufio.Writer) error { return l.WritePicture(w) })
	}
	return paths, err
}

// EncodeHistory writes the history of the user's state machine, unless there is none or the store's has failed.
func EncodeHistory(w io.Writer, r *Result) error {
	if l := r.Linearizability; r.commands != nil && (l == nil || l.Verdict == checker.VerdictLinearizable) {
		return r.commands(w)
	}
	return checker.WriteHistory(w, r.History)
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
