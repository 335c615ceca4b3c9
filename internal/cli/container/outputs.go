package container

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"sync"
	"time"
	"unicode/utf8"
)

// output is a file or directory that the command writes in the container, and that is copied to the host.
type output struct {
	// absolute names the output in calls.
	absolute string
	// staged is the path as the user typed it, with its lead of "/" or "../" replaced by prefix. Undoing that in a text
	// keeps the quoting of printed commands right.
	staged, prefix, lead string

	mu sync.Mutex
	// stored describes the host's files by their names below the output.
	stored map[string]version
}

// version identifies the contents of a file.
type version struct {
	size     int64
	modified time.Time
	// length and sum describe the data that was sent.
	length int
	sum    [sha256.Size]byte
}

// Output returns the path at which to write one of the job's outputs. What the host has there is copied to it.
func (s *Session) Output(name string) (string, error) {
	hasParent, ok := s.Outputs[paths{dir: s.dir}.absolute(name)]
	if !ok {
		return "", fmt.Errorf("%s is read-only in the container", name)
	}
	return s.add(name, hasParent, true)
}

var leadOfPath = regexp.MustCompile(`^(/|(\.\./)*)`)

// add stages an output. Without its parent directory, creating a file fails as it would on the host.
func (s *Session) add(name string, hasParent, load bool) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := &output{absolute: paths{dir: s.dir}.absolute(name), stored: map[string]version{}}
	for _, other := range s.outputs {
		if other.absolute == o.absolute {
			return other.staged, nil
		}
	}
	if name = path.Clean(name); path.Base(name) == ".." || name == "." {
		name = o.absolute
	}
	o.prefix, o.lead = fmt.Sprintf("%s/output-%d/", s.stage, len(s.outputs)), leadOfPath.FindString(name)
	o.staged = o.prefix + name[len(o.lead):]
	if hasParent {
		if err := os.MkdirAll(path.Dir(o.staged), 0o777); err != nil {
			return "", err
		}
	}
	if hasParent && load {
		if err := o.load(s); err != nil { // a partial copy must never be stored
			return "", err
		}
	}
	s.outputs = append(s.outputs, o)
	return o.staged, nil
}

func (s *Session) staged() []*output {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.outputs
}

// load copies what the host has at the output's path.
func (o *output) load(s *Session) error {
	var files []File
	if err := s.client.Call(service+".Load", o.absolute, &files); err != nil {
		return err
	}
	for _, file := range files {
		if err := o.loadFile(file); err != nil {
			return err
		}
	}
	return nil
}

func (o *output) loadFile(file File) error {
	to := path.Join(o.staged, file.Name)
	if file.IsDir {
		o.stored[file.Name] = version{}
		return os.Mkdir(to, 0o777)
	}
	// The old time makes any write visible, however coarse the clock is.
	v := version{size: int64(len(file.Data)), modified: time.Unix(1, 0)}
	if !file.Omitted {
		v.length, v.sum = len(file.Data), sha256.Sum256(file.Data)
	}
	o.stored[file.Name] = v
	return errors.Join(os.WriteFile(to, file.Data, 0o666), os.Chtimes(to, v.modified, v.modified))
}

// store sends the changes of all outputs to the host.
func (s *Session) store() (err error) {
	for _, o := range s.staged() {
		err = errors.Join(err, o.store(s))
	}
	return err
}

// store continues after a file that the host refuses, and returns all errors.
func (o *output) store(s *Session) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	var failures []error
	err := filepath.WalkDir(o.staged, func(file string, entry fs.DirEntry, err error) error {
		if err == nil {
			err = o.storeFile(s, file, entry)
		}
		if err == nil || errors.Is(err, fs.ErrNotExist) { // not written yet, or renamed meanwhile
			return nil
		}
		failures = append(failures, err)
		if entry != nil && entry.IsDir() {
			return fs.SkipDir
		}
		return nil
	})
	err = errors.Join(append(failures, err)...)
	// determinism: each file is removed on its own
	for name := range o.stored {
		if _, missing := os.Lstat(path.Join(o.staged, name)); err == nil && errors.Is(missing, fs.ErrNotExist) {
			if err = s.call("Store", Change{Output: o.absolute, Name: name, Remove: true}); err == nil {
				delete(o.stored, name)
			}
		}
	}
	return err
}

func (o *output) storeFile(s *Session, file string, entry fs.DirEntry) error {
	name, err := filepath.Rel(o.staged, file)
	if err != nil {
		return err
	}
	info, err := entry.Info()
	if err != nil {
		return err
	}
	old, known := o.stored[name]
	now := version{size: info.Size(), modified: info.ModTime()}
	if known && (!entry.Type().IsRegular() || old.size == now.size && old.modified.Equal(now.modified)) {
		return nil
	}
	c := Change{Output: o.absolute, Name: name, Mode: info.Mode()}
	switch entry.Type() {
	case fs.ModeDir:
	case fs.ModeSymlink:
		target, err := os.Readlink(file)
		if err != nil {
			return err
		}
		c.Data = []byte(target)
	default:
		if c.Data, err = os.ReadFile(file); err != nil {
			return err
		}
		if utf8.Valid(c.Data) && !bytes.Contains(c.Data, []byte{0}) {
			c.Data = s.shown(c.Data)
		}
		now.length, now.sum = len(c.Data), sha256.Sum256(c.Data)
		// Appending never leaves a results file shorter than it was, whenever the host's process is killed.
		if c.Append = old.length <= now.length && old.sum == sha256.Sum256(c.Data[:old.length]); c.Append {
			c.Data = c.Data[old.length:]
		}
	}
	if err := s.call("Store", c); err != nil {
		old.sum = version{}.sum // a part may have been written
		if known {
			o.stored[name] = old
		}
		return err
	}
	o.stored[name] = now
	return nil
}
