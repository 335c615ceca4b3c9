// Package drive models what a file system keeps when the power fails. It stores the files of WASI and native programs
// alike; package vfs is the view that a running program has of them.
//
// A [Drive] holds a durable tree and the changes that are not durable yet. A sync or a writeback moves changes into the
// tree, and [Drive.Crash] decides the fate of the rest. docs/reference/limits.md states the rules.
package drive

import (
	"maps"
	"slices"
	"time"

	"raftsim/internal/linux/fileop"
	"raftsim/internal/linux/rootfs"
)

const (
	// writebackAge is the age at which Linux writes a change back, and writebackPeriod how often it looks for any.
	writebackAge    = 30 * time.Second
	writebackPeriod = 5 * time.Second
	// rootMode is a directory that only its owner can use.
	rootMode = 0o040700
)

// Env connects a drive to the simulation.
type Env interface {
	// Now returns the true time, which clock faults do not affect.
	Now() time.Duration
	// Draw returns a number in [0,n) from the named random stream. 0 is the fault-free choice.
	Draw(purpose string, n uint64) uint64
	// Refused reports that a change did not fit on the full drive.
	Refused()
}

// Drive is a node's storage. It outlives the node's boots.
type Drive struct {
	// POSIX allows every outcome that POSIX does, instead of only those of ext4, XFS and btrfs.
	POSIX bool
	// Full leaves no space for new files and blocks. Lies makes syncs and writebacks persist nothing.
	Full, Lies bool
	// Decide, if set, is asked for the outcome of each operation of a program. For a sync, it is asked just before the
	// disk starts the sync, and the disk reports the error.
	Decide func(fileop.Op) fileop.Outcome
	// StallTime is the duration of the outcome [fileop.Stall].
	StallTime time.Duration
	// Errors records the outcomes that have failed.
	Errors Errors

	// decider and observer are the two parts of Decide.
	decider  func(fileop.Op) fileop.Outcome
	observer func(fileop.Op, fileop.Outcome)

	env   Env
	roots map[string]*File
	// journal holds the name changes that are not durable, and dirty the files that may have such writes.
	journal []*nameChange
	dirty   []*File

	lastNumber, lastChange uint64
	nextWriteback          time.Duration
	unsyncedBytes          int64

	// syncStarted is set by [Drive.WatchSyncs], and plan by [Drive.Plan].
	syncStarted func(*File)
	plan        *State
	// spared is set by [Drive.Spare].
	spared string
	tears  []tornRange
}

// File is a stored inode of any type.
type File struct {
	Number uint64
	// Target is the text of a symbolic link.
	Target string
	// Origin, if set, is the file that this one started as. It holds a regular file's contents until [File.CopyUp], and
	// the entries of a directory that have not been adopted.
	Origin *rootfs.File
	// ModTime, the owner and Reserved are kept by every crash. ModTime is in Unix nanoseconds.
	ModTime  int64
	UID, GID uint32
	Reserved Extents
	// SyncErrors counts the failed syncs that left writes to the file unsaved.
	SyncErrors int

	// The durable state.
	mode    uint32
	links   int
	entries map[string]*File
	adopted map[string]bool // the names that [Drive.Adopt] has added
	pages   Pages

	// changes holds the writes and resizes that are not durable, oldest first. failed counts those marked as failed.
	changes []dataChange
	failed  int
	listed  bool // in Drive.dirty
	// replacement is the serial of the latest rename of this file over another, or 0.
	replacement uint64
}

// stamp identifies a change that is not durable.
type stamp struct {
	serial uint64
	at     time.Duration
	// safe is set under the POSIX rules once ext4, XFS and btrfs would have made the change durable.
	safe bool
}

// New returns an empty drive.
func New(env Env) *Drive { return &Drive{env: env, roots: map[string]*File{}} }

// Root returns the directory that programs see at an absolute path. It exists durably from its first use.
func (d *Drive) Root(path string) *File {
	if d.roots[path] == nil {
		d.roots[path] = d.newFile(rootMode, "")
	}
	return d.roots[path]
}

func (d *Drive) newFile(mode uint32, target string) *File {
	d.lastNumber++
	return &File{Number: d.lastNumber, Target: target, mode: mode, entries: map[string]*File{}}
}

// stamp numbers a new change. Writeback happens here instead of on a timer, so an idle drive causes no events.
func (d *Drive) stamp() stamp {
	now := d.env.Now()
	if now >= d.nextWriteback {
		d.nextWriteback = now + writebackPeriod
		d.WriteBack()
	}
	d.lastChange++
	return stamp{serial: d.lastChange, at: now}
}

// WriteBack persists the changes that Linux would have written by now without a sync.
func (d *Drive) WriteBack() {
	if !d.POSIX {
		d.flush(d.expired)
	}
}

func (d *Drive) expired(s stamp) bool { return d.env.Now()-s.at >= writebackAge }

// Flush persists all changes at once, including the writes that a failed sync left in the page cache.
func (d *Drive) Flush() {
	for _, f := range d.dirty {
		f.retry(func(*dataChange) bool { return true })
	}
	d.flush(func(stamp) bool { return true })
}

func (d *Drive) flush(due func(stamp) bool) {
	if d.Lies {
		return
	}
	d.commitNames(d.closure(func(c *nameChange) bool { return due(c.stamp) }, false))
	d.dirty = slices.DeleteFunc(d.dirty, func(f *File) bool {
		d.commitData(f, due)
		f.listed = len(f.changes) > 0
		return !f.listed
	})
}

// Sync starts a sync of a file or directory, or of everything if f is nil. It covers the changes made so far. The
// caller reports its outcome to finish, unless the power fails first.
func (d *Drive) Sync(f *File) (finish func(ok bool)) {
	if d.syncStarted != nil {
		d.syncStarted(f)
	}
	last := d.lastChange
	covered := func(s stamp) bool { return s.serial <= last }
	return func(ok bool) {
		switch {
		case !ok && f != nil:
			f.fail(covered)
		case !ok:
			for _, f := range d.dirty {
				f.fail(covered)
			}
		case f == nil:
			d.flush(covered)
		case !d.Lies:
			d.commitData(f, covered)
			d.syncNames(f, covered)
		}
	}
}

// Unsynced reports whether a power failure could lose anything.
func (d *Drive) Unsynced() bool {
	losable := func(s stamp) bool { return d.POSIX || d.Lies || !d.expired(s) }
	if n := len(d.journal); n > 0 && losable(d.journal[n-1].stamp) {
		return true
	}
	return slices.ContainsFunc(d.dirty, func(f *File) bool {
		return f.failed > 0 || len(f.changes) > 0 && losable(f.changes[len(f.changes)-1].stamp)
	})
}

// UnsyncedBytes returns the size of the writes that are not durable.
func (d *Drive) UnsyncedBytes() int64 { return d.unsyncedBytes }

// Paths returns the sorted paths of the files and directories that programs have created or written.
func (d *Drive) Paths() []string {
	var paths []string
	d.View().walk(func(path string, _ *File) { paths = append(paths, path) })
	slices.Sort(paths)
	return paths
}

// Backup returns a drive that durably holds what a program would find now.
func (d *Drive) Backup() *Drive {
	backup, view := New(d.env), d.View()
	backup.POSIX, backup.lastNumber = d.POSIX, d.lastNumber
	copies := map[*File]*File{}
	var clone func(f *File) *File
	clone = func(f *File) *File {
		if copies[f] == nil {
			entries := view.Entries(f)
			copies[f] = &File{
				Number: f.Number, Target: f.Target, ModTime: f.ModTime, Reserved: slices.Clone(f.Reserved),
				Origin: f.Origin, UID: f.UID, GID: f.GID, adopted: maps.Clone(f.adopted),
				mode: view.Mode(f), pages: f.Contents(), entries: map[string]*File{},
			}
			for _, name := range slices.Sorted(maps.Keys(entries)) {
				child := clone(entries[name])
				child.links++
				copies[f].entries[name] = child
			}
		}
		return copies[f]
	}
	for _, path := range slices.Sorted(maps.Keys(d.roots)) {
		backup.roots[path] = clone(d.roots[path])
	}
	return backup
}
