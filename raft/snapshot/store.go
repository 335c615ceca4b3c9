package snapshot

import (
	"errors"
	"fmt"
	"strings"

	"raftsim/raft/raftdef"
	"raftsim/raft/wal"
)

// FirstTicket is the lowest [wal.SyncTicket] that a Store uses. Lower tickets belong to the log.
const FirstTicket wal.SyncTicket = 1 << 63

// DamagedError reports a corrupt snapshot file. The file has not been modified.
type DamagedError struct {
	// File is the snapshot's file name.
	File string
	// Reason describes the corruption.
	Reason string
}

// Error describes the corruption and how to recover.
func (e *DamagedError) Error() string {
	return fmt.Sprintf("snapshot: %s is corrupt: %s: restore an intact copy of the file, "+
		"or wipe this node and add it to the cluster again", e.File, e.Reason)
}

// FailedError reports a failed snapshot write. The partial file is removed, durable snapshots and the log are
// unaffected, and the caller may try again.
type FailedError struct {
	// Snapshot is the one that failed.
	Snapshot *raftdef.Snapshot
	// Err is the underlying disk error.
	Err error
}

func (e *FailedError) Error() string { return "snapshot: " + e.Err.Error() }
func (e *FailedError) Unwrap() error { return e.Err }

// Store manages one node's snapshots. Like a [wal.Log], it never blocks: the owner of the FS reports completed syncs
// with [Store.Synced]. It is not safe for concurrent use.
type Store struct {
	fs wal.FS
	// durable is the index of the newest durable snapshot, 0 for none, and files are the names of all there are.
	durable raftdef.Index
	files   []string
	// writing is on its way to the disk, nil when nothing is; next waits for that.
	writing, next *raftdef.Snapshot
	file          wal.File
	name          string // the file's, as long as it is written
	appended      int    // bytes of its data that are in the file
	atOnce        int    // as many are appended between two syncs
	// flying is the sync in flight: of the file, or of the folder once the file has its name.
	flying  wal.SyncTicket
	renamed bool
	last    wal.SyncTicket
}

// Read returns the newest snapshot in a directory, or nil, without modifying anything. A corrupt snapshot returns a
// [*DamagedError].
func Read(fs wal.FS) (*raftdef.Snapshot, error) {
	names, err := fs.List()
	if err != nil {
		return nil, fmt.Errorf("snapshot: the directory could not be listed: check the disk: %w", err)
	}
	newest := ""
	for _, name := range names {
		if isName(name) {
			newest = name // names are sorted, and indexes with them
		}
	}
	if newest == "" {
		return nil, nil
	}
	return readFile(fs, newest)
}

// readFile reads a snapshot.
func readFile(fs wal.FS, name string) (*raftdef.Snapshot, error) {
	data, err := fs.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("snapshot: %s could not be read: check the disk: %w", name, err)
	}
	s, err := decode(data)
	if err == nil && fileName(s.Index) != name {
		err = fmt.Errorf("it is of entry %d", s.Index)
	}
	if version := versionError(0); errors.As(err, &version) {
		return nil, fmt.Errorf("snapshot: %s %w", name, version)
	}
	if err != nil {
		return nil, &DamagedError{File: name, Reason: err.Error()}
	}
	return s, nil
}

// Open returns a Store and the newest snapshot in the directory, or nil. It removes partial snapshots, and ignores
// files that do not end in .snap or .snap.tmp. A corrupt snapshot returns a [*DamagedError]. The Store never reads
// again.
func Open(fs wal.FS) (*Store, *raftdef.Snapshot, error) {
	names, err := fs.List()
	if err != nil {
		return nil, nil, fmt.Errorf("snapshot: the directory could not be listed: check the disk: %w", err)
	}
	s := &Store{fs: fs, last: FirstTicket - 1, atOnce: chunkBytes}
	for _, name := range names {
		switch {
		case strings.HasSuffix(name, unfinished):
			if err := fs.Remove(name); err != nil {
				return nil, nil, fmt.Errorf("snapshot: %s was never finished and could not be removed: check the disk: %w", name, err)
			}
		case strings.HasSuffix(name, suffix):
			if !isName(name) {
				return nil, nil, fmt.Errorf("snapshot: %s is not the name of a snapshot: move it out of the log directory", name)
			}
			s.files = append(s.files, name)
		}
	}
	if len(s.files) == 0 {
		return s, nil, nil
	}
	latest, err := readFile(fs, s.files[len(s.files)-1]) // names are sorted, and indexes with them
	if err != nil {
		return nil, nil, err
	}
	s.durable = latest.Index
	s.removeOlder()
	return s, latest, nil
}

// Save starts writing a snapshot; [Store.Synced] returns it once it is durable. If a write is in progress, the snapshot
// is queued, replacing any older queued one. A snapshot no newer than the durable or in-progress one is ignored. Save
// retains snap without copying it. The error is a [*FailedError].
func (s *Store) Save(snap *raftdef.Snapshot) error {
	switch {
	case snap.Index <= s.durable:
		return nil
	case s.writing == nil:
		return s.start(snap)
	case snap.Index > s.writing.Index && (s.next == nil || snap.Index > s.next.Index):
		s.next = snap
	}
	return nil
}

// Busy reports whether a snapshot write is in progress.
func (s *Store) Busy() bool { return s.writing != nil }

// Latest is the index of the newest durable snapshot, 0 for none.
func (s *Store) Latest() raftdef.Index { return s.durable }

// chunkBytes is how much data is appended between two syncs. An FS that has to copy it, or to wait for room, does so for no
// more at a time, however large the snapshot is.
const chunkBytes = 4 << 20

// WriteBytes sets how much of a snapshot is appended between two syncs from now on; 0 or less leaves it at 4 MiB.
func (s *Store) WriteBytes(n int) {
	if n > 0 {
		s.atOnce = n
	}
}

func (s *Store) start(snap *raftdef.Snapshot) error {
	s.writing, s.appended, s.renamed = snap, 0, false
	s.name = wal.Numbered(uint64(snap.Index), unfinished)
	var err error
	if s.file, err = s.fs.Create(s.name); err == nil {
		err = s.file.Append(encodeHead(snap))
	}
	if err != nil {
		return s.cannotWrite(err)
	}
	return s.appendChunk()
}

// finalName is the name that the file gets once it is written.
func (s *Store) finalName() string { return s.name[:len(s.name)-len(unfinished)+len(suffix)] }

func (s *Store) appendChunk() error {
	rest := s.writing.Data[s.appended:]
	chunk := rest[:min(len(rest), s.atOnce)]
	if err := s.file.Append(chunk); err != nil {
		return s.cannotWrite(err)
	}
	s.appended += len(chunk)
	s.last++
	s.flying = s.last
	s.file.Sync(s.flying)
	return nil
}

func (s *Store) cannotWrite(err error) error {
	return s.fail("%s could not be written: free or check the disk: %w", s.name, err)
}

// Synced records that a sync completed, or failed with err, and returns the snapshot that became durable, or nil. It
// ignores unknown tickets. The error is a [*FailedError]; if a queued snapshot fails too, it describes that one.
func (s *Store) Synced(t wal.SyncTicket, err error) (*raftdef.Snapshot, error) {
	if t == 0 || t != s.flying {
		return nil, nil
	}
	s.flying = 0
	if err != nil {
		return nil, s.fail("%s could not be synced: free or check the disk: %w", s.finalName(), err)
	}
	if s.appended < len(s.writing.Data) {
		return nil, s.appendChunk()
	}
	if !s.renamed {
		return nil, s.publish()
	}
	done := s.writing
	s.writing, s.durable = nil, done.Index
	s.files = append(s.files, s.finalName())
	s.removeOlder()
	if next := s.next; next != nil {
		s.next = nil
		return done, s.start(next)
	}
	return done, nil
}

// publish gives the written file its name.
func (s *Store) publish() error {
	err := s.file.Close()
	s.file = nil
	if err == nil {
		err = s.fs.Rename(s.name, s.finalName())
	}
	if err != nil {
		return s.fail("%s could not be renamed: check the disk: %w", s.finalName(), err)
	}
	s.renamed = true
	s.last++
	s.flying = s.last
	s.fs.SyncDir(s.flying)
	return nil
}

// removeOlder removes all but the newest. What cannot be removed stays until there is another.
func (s *Store) removeOlder() {
	for len(s.files) > 1 && s.fs.Remove(s.files[0]) == nil {
		s.files = s.files[1:]
	}
}

// fail gives up the snapshot that is being written, and goes on with the one that waits.
func (s *Store) fail(format string, args ...any) error {
	failed := &FailedError{Snapshot: s.writing, Err: fmt.Errorf(format, args...)}
	if s.file != nil {
		_ = s.file.Close()
		s.file = nil
	}
	name := s.name
	if s.renamed {
		name = s.finalName()
	}
	_ = s.fs.Remove(name) // it may never have been made; if it stays, the next boot removes it
	s.writing, s.flying = nil, 0
	if next := s.next; next != nil {
		s.next = nil
		if err := s.start(next); err != nil {
			return err
		}
	}
	return failed
}
