// Package recall remembers the last result of each subject in the user's cache directory.
//
// The memory names runs and orders them. No verdict rests on it, so a missing, damaged or outdated one costs only time.
package recall

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"raftsim/internal/util/cachedir"
	"raftsim/internal/util/cachefile"
)

// Variable names a directory to use instead of raftsim's cache, or is "off".
const Variable = "RAFTSIM_RESULT_CACHE"

const (
	// format is part of every key, so releases with different formats do not read each other's files.
	format = 1
	// maxSubjects and maxFileBytes bound the directory, and maxTextBytes a file without its compression.
	maxSubjects  = 64
	maxFileBytes = 1 << 20
	maxTextBytes = 32 << 20
)

// Dir returns the directory of the results, or "" if there is none.
func Dir() string {
	const name = "last-results" // old files are deleted, so it is never a directory that the user has named
	switch dir := os.Getenv(Variable); {
	case dir == "off" || os.Getenv("RAFTSIM_CACHE") == "off":
		return ""
	case dir != "":
		return filepath.Join(dir, name)
	}
	dir, err := cachedir.Path(name)
	if err != nil {
		return ""
	}
	return dir
}

// Store is the place of one subject's result. The zero value remembers nothing.
type Store struct{ path string }

// Open returns the store in a directory, which may be "", for the words that select a subject in the working directory.
func Open(dir string, subject ...string) Store {
	working, err := os.Getwd()
	if dir == "" || err != nil {
		return Store{}
	}
	key := []string{working}
	for _, word := range subject {
		if relative, err := filepath.Rel(working, word); err == nil {
			word = relative
		}
		key = append(key, filepath.Clean(word))
	}
	return Store{filepath.Join(dir, fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%d %q", format, key))))}
}

// Enabled reports whether the store has a place.
func (s Store) Enabled() bool { return s.path != "" }

// Load returns the result. It is empty if there is none, or if the file is damaged.
func (s Store) Load() *Result {
	var r Result
	text, err := s.read()
	if err != nil || json.Unmarshal(text, &r) != nil ||
		slices.ContainsFunc(r.Findings, func(f *Finding) bool { return f == nil || len(f.Runs) == 0 }) {
		return &Result{}
	}
	return &r
}

var errTooLarge = errors.New("the result is too large to remember")

func (s Store) read() ([]byte, error) {
	info, err := os.Stat(s.path)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxFileBytes {
		return nil, os.ErrNotExist
	}
	data, err := os.ReadFile(s.path)
	if err != nil {
		return nil, err
	}
	text, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(text, maxTextBytes)) // it verifies the checksum
}

// Save replaces the result, and reports whether it could. Of concurrent commands, the last to finish wins.
func (s Store) Save(r Result) bool {
	if !s.Enabled() {
		return false
	}
	data, err := encode(&r)
	if errors.Is(err, errTooLarge) {
		r.Report.JSON = ""
		data, err = encode(&r)
	}
	if err != nil {
		return false
	}
	written, err := cachefile.Write(s.path, data, maxSubjects)
	return written && err == nil
}

func encode(r *Result) ([]byte, error) {
	text, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	var data bytes.Buffer
	w := gzip.NewWriter(&data)
	_, err = w.Write(text)
	err = errors.Join(err, w.Close())
	if len(text) >= maxTextBytes || data.Len() > maxFileBytes {
		return nil, errTooLarge
	}
	return data.Bytes(), err
}
