// Package disktest provides a disk for tests of the kernel model. The test decides what a crash loses.
package disktest

import (
	"maps"
	"slices"
	"syscall"
)

type file struct {
	data   []byte
	synced int
}

// Disk implements the Disk interface of package vfs in memory.
type Disk struct {
	// Full makes Create fail, and Append fail after half of its bytes.
	Full bool

	// versions holds the directory after each change. Those up to synced are durable.
	versions []map[string]*file
	synced   int
	onSync   func(ticket uint64, persist func())
}

// New returns an empty disk. A sync takes effect when onSync calls persist.
func New(onSync func(ticket uint64, persist func())) *Disk {
	return &Disk{versions: []map[string]*file{{}}, onSync: onSync}
}

// Crash keeps as many of the unsynced name changes as names returns, and replaces each file's unsynced bytes.
func (d *Disk) Crash(names func(unsynced int) int, damage func(unsynced []byte) []byte) {
	d.synced += names(len(d.versions) - 1 - d.synced)
	d.versions = d.versions[:d.synced+1]
	for _, name := range slices.Sorted(maps.Keys(d.files())) {
		f := d.files()[name]
		f.data = append(f.data[:f.synced], damage(f.data[f.synced:])...)
		f.synced = len(f.data)
	}
}

func (d *Disk) files() map[string]*file { return d.versions[len(d.versions)-1] }

func (d *Disk) change(from, to string, f *file) error {
	if f == nil {
		return syscall.ENOENT
	}
	files := maps.Clone(d.files())
	delete(files, from)
	if to != "" {
		files[to] = f
	}
	d.versions = append(d.versions, files)
	return nil
}

// List returns all names.
func (d *Disk) List() ([]string, error) { return slices.Sorted(maps.Keys(d.files())), nil }

// ReadFile returns a file's bytes.
func (d *Disk) ReadFile(name string) ([]byte, error) { return d.files()[name].data, nil }

// Create adds an empty file.
func (d *Disk) Create(name string) error {
	if d.Full {
		return syscall.ENOSPC
	}
	if d.files()[name] != nil {
		return syscall.EEXIST
	}
	return d.change("", name, &file{})
}

// Rename renames a file.
func (d *Disk) Rename(from, to string) error { return d.change(from, to, d.files()[from]) }

// Remove deletes a file.
func (d *Disk) Remove(name string) error { return d.Rename(name, "") }

// Append adds bytes to a file.
func (d *Disk) Append(name string, p []byte) (err error) {
	if d.Full {
		p, err = p[:len(p)/2], syscall.ENOSPC
	}
	f := d.files()[name]
	f.data = append(f.data, p...)
	return err
}

// Truncate removes unsynced bytes.
func (d *Disk) Truncate(name string, size int64) error {
	f := d.files()[name]
	f.data = f.data[:size]
	return nil
}

// Sync starts to make a file's bytes durable.
func (d *Disk) Sync(name string, ticket uint64) {
	f := d.files()[name]
	size := len(f.data)
	d.onSync(ticket, func() { f.synced = max(f.synced, size) })
}

// SyncDir starts to make the names durable.
func (d *Disk) SyncDir(ticket uint64) {
	version := len(d.versions) - 1
	d.onSync(ticket, func() { d.synced = max(d.synced, version) })
}
