package runcache

import (
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

// clockTick bounds how far a file's timestamp lags behind the clock on a file system with fine timestamps.
const clockTick = 20 * time.Millisecond

// Files records the real paths that runs consult, so that a difference between two runs can be traced to a file. It is
// safe for concurrent use, and its zero value is ready.
type Files struct {
	// first maps each input to its metadata when it was first consulted.
	first sync.Map
}

// Consult is like [Entry.Consult].
func (f *Files) Consult(path string, listed bool) {
	in := input{path, listed}
	if _, known := f.first.Load(in); !known {
		metadata, _ := in.describe()
		f.first.LoadOrStore(in, metadata)
	}
}

// ChangedSince returns the sorted paths that have changed after a run consulted them, and not before a given time.
func (f *Files) ChangedSince(since time.Time) []string {
	var paths []string
	f.first.Range(func(key, was any) bool {
		in := key.(input)
		if now, _ := in.describe(); now != was && lastChange(in.Path).After(since.Add(-clockTick)) {
			paths = append(paths, in.Path)
		}
		return true
	})
	slices.Sort(paths)
	return slices.Compact(paths)
}

// lastChange returns when a path or the target of its link last changed. For a path that does not exist, that is the
// last change of its directory.
func lastChange(path string) time.Time {
	info, err := os.Lstat(path)
	if err != nil {
		if dir := filepath.Dir(path); dir != path {
			return lastChange(dir)
		}
		return time.Time{}
	}
	_, changed := describeFile(info)
	if target, err := os.Stat(path); err == nil {
		if _, at := describeFile(target); at.After(changed) {
			return at
		}
	}
	return changed
}
