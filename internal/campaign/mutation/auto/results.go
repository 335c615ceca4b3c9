package auto

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
)

// Results is a resumable results file in JSON Lines format. The files of several shards can be concatenated.
type Results struct {
	file *os.File
	// Known are the results by the change's name.
	Known map[string]Result
}

// header is the first line: which sources the changes are of.
type header struct {
	Format int    `json:"raftsim_auto"`
	Source string `json:"source"`
}

const format = 1

func (w *Woven) header() header {
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(w.Files)) {
		fmt.Fprintf(sum, "%s %d\n%s", name, len(w.Files[name]), w.Files[name])
	}
	return header{format, hex.EncodeToString(sum.Sum(nil)[:8])}
}

// Resume opens or creates a results file for appending. It truncates an incomplete last line.
func Resume(path string, w *Woven) (*Results, error) {
	r := &Results{Known: map[string]Result{}}
	want := w.header()
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	whole := bytes.LastIndexByte(text, '\n') + 1
	for i, line := range bytes.Split(text[:whole], []byte("\n")) {
		if len(line) == 0 {
			continue
		}
		var is header
		var one Result
		if err := errors.Join(json.Unmarshal(line, &is), json.Unmarshal(line, &one)); err != nil || is.Format == 0 && (one.Change == "" || i == 0) {
			return nil, fmt.Errorf("%s:%d: not a result of raftsim mutants --auto", path, i+1)
		}
		if is.Format == 0 {
			r.Known[one.Change] = one
		} else if is != want {
			return nil, fmt.Errorf("%s:%d: these results are for different source code or packages; use a new file", path, i+1)
		}
	}
	if r.file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o666); err != nil {
		return nil, err
	}
	if err = r.file.Truncate(int64(whole)); err == nil {
		_, err = r.file.Seek(int64(whole), 0)
	}
	if err == nil && whole == 0 {
		err = r.write(want)
	}
	if err != nil {
		return nil, errors.Join(err, r.file.Close())
	}
	return r, nil
}

// Add writes a result.
func (r *Results) Add(one *Result) error {
	r.Known[one.Change] = *one
	return r.write(one)
}

func (r *Results) write(line any) error {
	if r.file == nil {
		return nil
	}
	text, err := json.Marshal(line)
	if err == nil {
		_, err = r.file.Write(append(text, '\n'))
	}
	return err
}

// Close closes the file, if there is one.
func (r *Results) Close() error {
	if r.file == nil {
		return nil
	}
	return r.file.Close()
}
