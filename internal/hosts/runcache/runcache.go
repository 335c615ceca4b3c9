// Package runcache stores the results of deterministic runs of native programs, in the user's cache directory.
//
// An entry is found by a key, to which the package adds the running executable and the machine. The entry also records
// the state of every real path that the run consulted, including those that did not exist, and is used only while all
// of them are unchanged. RAFTSIM_CACHE=off disables the cache.
package runcache

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"

	"raftsim/internal/util/cachedir"
	"raftsim/internal/util/cachefile"
)

// maxEntries bounds the entries of one kind. Every build of raftsim starts afresh, so old ones would pile up.
const maxEntries = 100

// Entry is the place of one result. T must survive a round trip through JSON.
type Entry[T any] struct {
	// path is empty if there is no cache.
	path   string
	inputs map[input]state
}

// contents is the file of an entry, which ends with its SHA-256.
type contents struct {
	Inputs map[input]state
	Value  []byte
}

// Open returns the entry for a key. kind names a subdirectory of the cache.
func Open[T any](kind string, key ...string) *Entry[T] {
	e := &Entry[T]{inputs: map[input]state{}}
	dir, err := cachedir.Path(kind)
	if err != nil || os.Getenv("RAFTSIM_CACHE") == "off" {
		return e
	}
	if machine, err := describeMachine(); err == nil {
		name := fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q", machine, key)))
		e.path = filepath.Join(dir, name)
	}
	return e
}

// Beside returns an entry that depends on the same key and real paths as one that has been loaded or stored.
func Beside[T, U any](e *Entry[U], kind, name string) *Entry[T] {
	if e.path == "" {
		return &Entry[T]{inputs: map[input]state{}}
	}
	beside := Open[T](kind, filepath.Base(e.path), name)
	beside.inputs = maps.Clone(e.inputs)
	return beside
}

// Load returns the stored result. It reports false if there is none, if it is damaged, or if an input has changed.
func (e *Entry[T]) Load() (value T, ok bool) {
	data, err := os.ReadFile(e.path)
	end := len(data) - sha256.Size
	if err != nil || end < 0 || sha256.Sum256(data[:end]) != [sha256.Size]byte(data[end:]) {
		return value, false
	}
	var c contents
	if gob.NewDecoder(bytes.NewReader(data)).Decode(&c) != nil || !unchanged(c.Inputs) {
		return value, false
	}
	if json.Unmarshal(c.Value, &value) != nil {
		return value, false
	}
	maps.Copy(e.inputs, c.Inputs)
	return value, true
}

// Consult records the state of a real path. The run must call it before it examines the path, or lists it.
func (e *Entry[T]) Consult(path string, listed bool) {
	in := input{path, listed}
	if _, known := e.inputs[in]; !known && e.path != "" {
		e.inputs[in] = in.observe()
	}
}

// Store saves the result, unless an input changed during the run. A cache directory that is missing or read-only is no
// error, because containers often have none.
func (e *Entry[T]) Store(value T) error {
	if e.path == "" || !unchanged(e.inputs) {
		return nil
	}
	encoded, err := json.Marshal(&value)
	if err != nil {
		return err
	}
	var decoded T
	if err := json.Unmarshal(encoded, &decoded); err != nil || !reflect.DeepEqual(decoded, value) {
		return errors.Join(errors.New("the result does not survive encoding"), err)
	}
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(contents{e.inputs, encoded}); err != nil {
		return err
	}
	sum := sha256.Sum256(data.Bytes())
	_, err = cachefile.Write(e.path, append(data.Bytes(), sum[:]...), maxEntries)
	return err
}
